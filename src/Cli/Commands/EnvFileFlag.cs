using Orchestrator.Cli.Compose.Syntax;

namespace Orchestrator.Cli.Commands;

/// <summary>
/// Reads the files of <c>--env-file</c>. No message quotes a line, because any part of one may be a password.
/// </summary>
internal static class EnvFileFlag
{
    /// <summary>
    /// Docker's syntax, for containers and services: the value is the rest of the line, with quotes, <c>$</c> and <c>#</c>. The variables
    /// are returned as <c>NAME=VALUE</c>. A name alone stands for the caller's variable of that name.
    /// </summary>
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
                    wrong.Add($"{path}:{number}: the line has no variable name: write NAME=VALUE");
                else if (name.Any(char.IsWhiteSpace))
                    wrong.Add($"{path}:{number}: the variable's name contains whitespace: write NAME=VALUE without blanks around the name");
                else
                    found.Add(text);
            }
        }

        return wrong.Count == 0 ? found : throw new CommandException(string.Join('\n', wrong));
    }

    /// <summary>As <see cref="Read"/>, with the syntax of <c>.env</c>: for the variables that take that file's place.</summary>
    /// <exception cref="CommandException">A file does not exist, or has invalid lines, all of which the message lists.</exception>
    internal static async Task<List<string>> ReadDotEnvAsync(Invocation call, string[]? paths)
    {
        var found = new OrderedDictionary<string, string?>(StringComparer.Ordinal);
        var (problems, budget) = (new ProblemList(), new StackBudget());
        try
        {
            foreach (var path in paths ?? [])
            {
                var source = new EnvSource(path, Text(call.Shell, "--env-file", path), EnvSyntax.Basic);
                foreach (var (name, value) in EnvFile.Parse(source, Find, problems, budget))
                    found[name] = value;
            }
        }
        catch (StackLimitException limit)
        {
            problems.Add(limit);
        }

        await call.WarnAsync(problems.Warnings);
        return problems.Any
            ? throw new CommandException(string.Join('\n', problems.InOrder(paths ?? [])))
            : [.. found.Select(pair => pair.Value is null ? pair.Key : $"{pair.Key}={pair.Value}")];

        string? Find(string name) => found.GetValueOrDefault(name) ?? call.Shell.Environment.GetValueOrDefault(name);
    }

    /// <summary>The lines of a file that a flag names.</summary>
    /// <exception cref="CommandException">The file does not exist, or is not text.</exception>
    internal static string[] Lines(Shell shell, string flag, string path) =>
        Text(shell, flag, path).Split(["\r\n", "\n", "\r"], StringSplitOptions.None);

    private static string Text(Shell shell, string flag, string path)
    {
        var full = Path.Combine(shell.Folder, path);
        if (!File.Exists(full))
            throw new CommandException($"{flag}: there is no file {path}");
        var problems = new ProblemList();
        using var file = File.OpenRead(full);
        return FileText.Read(path, FileText.Bytes(file), problems) ?? throw new CommandException(
            $"{flag}: {string.Join('\n', problems.InOrder([path]))}");
    }
}
