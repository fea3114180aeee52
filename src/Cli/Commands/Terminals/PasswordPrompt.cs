using System.Text;

namespace Orchestrator.Cli.Commands.Terminals;

/// <summary>Reads a line from the terminal without echo.</summary>
internal static class PasswordPrompt
{
    internal static async Task<string> ReadAsync(Shell shell)
    {
        var typed = new StringBuilder();
        while (Console.ReadKey(intercept: true) is { Key: not ConsoleKey.Enter } key)
        {
            if (key.Key == ConsoleKey.Backspace)
                typed.Length = Math.Max(0, typed.Length - 1);
            else if (!char.IsControl(key.KeyChar))
                typed.Append(key.KeyChar);
        }

        await shell.Error.WriteLineAsync();
        return typed.ToString();
    }
}
