using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Cli.Compose.Syntax;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>Finds and reads the files of a stack, and reports all their problems.</summary>
internal static class StackFiles
{
    /// <summary>Looked for, in this order, when no file is named.</summary>
    private static readonly string[] DefaultNames = ["compose.yaml", "compose.yml", "stack.yml", "stack.yaml", "docker-compose.yml",
        "docker-compose.yaml"];

    /// <exception cref="CommandException">A file cannot be read, or there are problems: all of them are in the message.</exception>
    internal static Task<ComposeFile> ReadAsync(Shell shell, string[]? given) => ReadAsync(shell, Inputs(shell, given));

    /// <summary>Reads the files with the variables that the cluster keeps for the stack. Files without variables need no daemon.</summary>
    /// <param name="stack">Null: the name in the files.</param>
    /// <exception cref="CommandException">A file cannot be read, or there are problems: all of them are in the message.</exception>
    internal static async Task<ComposeFile> ReadAsync(Invocation call, string[]? given, string? stack, CancellationToken stop)
    {
        var inputs = Inputs(call.Shell, given);
        if ((stack ?? ComposeReader.ReadName(inputs)) is not { Length: > 0 } name)
            return await ReadAsync(call.Shell, inputs);
        return await ReadAsync(call.Shell, inputs with { Stored = StackEnvCommands.FetchLazily(call, name, stop) }) with { Name = name };
    }

    /// <summary>The merged files as YAML, with their variables.</summary>
    /// <exception cref="CommandException">A file cannot be read, or is not a stack file.</exception>
    internal static string Template(Shell shell, string[]? given)
    {
        var (source, problems) = ComposeReader.Merge(Inputs(shell, given) with { KeepsVariables = true });
        return source is null
            ? throw new CommandException(string.Join('\n', problems.Select(p => p.ToString())))
            : ComposeWriter.WriteTemplate(source);
    }

    /// <summary>The folder that the files' relative paths refer to.</summary>
    internal static string FolderOf(Shell shell, string[]? given) => given is [not "-" and var first, ..]
        ? Path.GetDirectoryName(Path.GetFullPath(Path.Combine(shell.Folder, first)))!
        : shell.Folder;

    private static async Task<ComposeFile> ReadAsync(Shell shell, ComposeInputs inputs)
    {
        var result = ComposeReader.Read(inputs);
        foreach (var warning in result.Warnings)
            await shell.Error.WriteLineAsync(warning + "\n");
        return result.File ?? throw new CommandException(string.Join('\n', result.Problems.Select(p => p.ToString())));
    }

    private static ComposeInputs Inputs(Shell shell, string[]? given)
    {
        string[] paths = given is { Length: > 0 } ? given
            : DefaultNames.FirstOrDefault(f => File.Exists(Path.Combine(shell.Folder, f))) is { } found ? [found]
            : throw new CommandException(
                $"no stack file: name one with -c, or run the command in a folder with one of {string.Join(", ", DefaultNames)}");
        return new ComposeInputs
        {
            Files = [.. paths.Select(path => Text(shell, path))],
            Folder = FolderOf(shell, paths),
            Home = shell.Home,
            Environment = shell.Environment,
            ReadFile = Content,
        };
    }

    private static ComposeText Text(Shell shell, string path)
    {
        if (path == "-")
        {
            using var input = shell.OpenInput();
            return new ComposeText("stdin", FileText.Bytes(input), null);
        }

        var full = Path.GetFullPath(path, shell.Folder);
        if (Directory.Exists(full))
            throw new CommandException($"{path} is a folder, not a stack file");
        return Content(full) is { } bytes
            ? new ComposeText(path, bytes, full)
            : throw new CommandException($"open {path}: no such file or directory");
    }

    /// <summary>The file's bytes; null if it is missing, or if it is a link to a file that is missing.</summary>
    private static byte[]? Content(string path)
    {
        if (!File.Exists(path))
            return null;
        try
        {
            using var file = File.OpenRead(path);
            return FileText.Bytes(file);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null; // File.Exists is also true for a link without a target
        }
    }
}
