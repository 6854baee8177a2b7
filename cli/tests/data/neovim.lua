-- Run by `tests/lsp.rs`: checks that Neovim shows a diagnostic, and clears it once the error is fixed.
local id = vim.lsp.start_client({
  name = "paxprove",
  cmd = { vim.env.PAXPROVE, "lsp", "--cache", "off" },
  root_dir = vim.fn.getcwd(),
})
vim.lsp.buf_attach_client(0, id)

local function codes()
  return vim.tbl_map(function(diagnostic) return diagnostic.code end, vim.diagnostic.get(0))
end

local function wait_for(description, condition)
  if not vim.wait(30000, condition, 20) then
    io.stderr:write("timed out waiting for " .. description .. "; diagnostics: " .. vim.inspect(codes()) .. "\n")
    vim.cmd("cquit 1")
  end
end

wait_for("the diagnostic", function() return vim.tbl_contains(codes(), "unknown-name") end)
vim.api.nvim_buf_set_lines(0, 4, 5, true, { "Up == x' = x + 1 /\\ UNCHANGED y" })
wait_for("the diagnostic to clear", function() return not vim.tbl_contains(codes(), "unknown-name") end)
vim.cmd("qall!")
