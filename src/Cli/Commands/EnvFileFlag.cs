using Orchestrator.Cli.Compose.Syntax;

namespace Orchestrator.Cli.Commands;

/// <summary>
/// Reads the files of <c>--env-file</c>: lines of the form <c>NAME=VALUE</c>. As in docker, the value is the rest of the line, with quotes,
/// <c>$</c> and <c>#</c>. The <c>env_file</c> of a stack file has a richer syntax and a reader of its own.
/// </summary>
internal static class EnvFileFlag
{
    /// <summary>The variables as <c>NAME=VALUE</c>. A name alone stands for the caller's variable of that name.</summary>
    /// <exception cref="CommandException">A file does not exist, or has invalid lines, all of which the message lists.</exception>
    internal static List<string> Read(Invocation call, string[]? paths)
    {
        var (found, wrong) = (new List<string>(), new List<string>());
        foreach (var path in paths ?? [])
        {
            var number = 0;
            foreach (var line in Lines(call.Shell, "--env-file", path))
            {
                number++;
                var text = line.TrimStart();
                if (text.Length == 0 || text[0] == '#')
                    continue;
                var equals = text.IndexOf('=');
                var name = equals < 0 ? text : text[..equals];
                if (name.Length == 0)
                    wrong.Add($"{path}:{number}: '{text}' has no variable name: write NAME=VALUE");
                else if (name.Any(char.IsWhiteSpace))
                    wrong.Add($"{path}:{number}: variable '{name}' contains whitespace: write NAME=VALUE without blanks around the name");
                else
                    found.Add(text);
            }
        }

        return wrong.Count == 0 ? found : throw new CommandException(string.Join('\n', wrong));
    }

    /// <summary>The lines of a file that a flag names.</summary>
    /// <exception cref="CommandException">The file does not exist, or is not text.</exception>
    internal static string[] Lines(Shell shell, string flag, string path)
    {
        var full = Path.Combine(shell.Folder, path);
        if (!File.Exists(full))
            throw new CommandException($"{flag}: there is no file {path}");
        var problems = new ProblemList();
        using var file = File.OpenRead(full);
        var text = FileText.Read(path, FileText.Bytes(file), problems) ?? throw new CommandException(
            $"{flag}: {string.Join('\n', problems.InOrder([path]))}");
        return text.Split(["\r\n", "\n", "\r"], StringSplitOptions.None);
    }
}
