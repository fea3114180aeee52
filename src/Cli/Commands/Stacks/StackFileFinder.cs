using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Loading;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Cli.Local;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>
/// Finds the files of a stack: those of <c>-c</c>, those of <c>COMPOSE_FILE</c>, or a default file with its override. The folder's
/// <c>compose.orch.yml</c> joins them in each case.
/// </summary>
/// <param name="given">The files of <c>-c</c>.</param>
internal sealed class StackFileFinder(Shell shell, string[] given)
{
    internal IReadOnlyList<string> EnvFiles { get; init; } = [];

    internal IReadOnlyList<string> Profiles { get; init; } = [];

    /// <inheritdoc cref="StoredVariables.OfForm"/>
    internal IReadOnlyList<string> FormVariables { get; init; } = [];

    /// <summary>The override file that was added although nobody named it. Null for a watch, which has only committed files.</summary>
    internal string? FoundOverride { get; private set; }

    private string? DefaultFile => StackFileNames.Defaults.FirstOrDefault(Exists);

    /// <summary>The inputs without a stack file. An env file may be a pipe, so it is read once.</summary>
    private ComposeInputs Common => field ??= new()
    {
        Files = [], Folder = shell.Folder, Home = shell.Home, Environment = shell.Environment, Profiles = Profiles,
        EnvFiles = EnvFiles.Count == 0 ? null : [.. EnvFiles.Select(EnvText)], ReadFile = Content, FindMode = FindMode,
    };

    /// <summary>The files of <c>COMPOSE_FILE</c>.</summary>
    private string[] Listed => field ??= ComposeReader.FindVariable(Common, "COMPOSE_FILE")?.Split(
        ComposeReader.FindVariable(Common, "COMPOSE_PATH_SEPARATOR") ?? $"{Path.PathSeparator}", StringSplitOptions.RemoveEmptyEntries)
        ?? [];

    /// <summary>The files that do not depend on the deployed stack. They may have its name.</summary>
    /// <exception cref="CommandException">A file cannot be read, or there is none.</exception>
    internal ComposeInputs Open()
    {
        if (given.Length > 0)
            return Open(given);
        if (DefaultFile is { } found)
            return Open([found]);
        return Listed.Length > 0 ? OpenListed() : throw new CommandException(
            $"no stack file: specify one with -c, or run the command in a folder with one of {string.Join(", ", StackFileNames.Defaults)}");
    }

    /// <summary>Takes the files that the command has not named, and says so.</summary>
    /// <param name="deployed">Null if the files are not read for a deploy.</param>
    internal async Task<ComposeInputs> CompleteAsync(ComposeInputs inputs, DeployedStack? deployed)
    {
        var all = AddOrchFile(given.Length > 0 ? inputs : await AddComposeFilesAsync(inputs, deployed));
        if (!ReferenceEquals(all, inputs) || (given.Length == 0 && DefaultFile is null))
            await shell.Error.WriteLineAsync($"Reading {string.Join(" and ", all.Files.Select(file => file.Name))}");
        if (!ReferenceEquals(all, inputs) && deployed is { Services.Count: 0 } && AdviseFewerFiles() is { } advice)
            await shell.Error.WriteLineAsync($"{advice}");
        return all;
    }

    /// <summary>For a new stack that gets files which the command has not named.</summary>
    private string? AdviseFewerFiles()
    {
        if (given is [var only])
            return $"To deploy {only} alone, pass it on standard input: -c - <{ShellQuoting.Quote(only)}";
        return given.Length == 0 && Listed.Length > 0 ? "COMPOSE_FILE has chosen the files. To deploy others, name them with -c" : null;
    }

    /// <summary>It follows the folder's Compose file and its override, so that a further file of <c>-c</c> has the last word.</summary>
    private ComposeInputs AddOrchFile(ComposeInputs inputs)
    {
        var files = inputs.Files.ToList();
        var name = files[0].Path is { } first
            ? StackFileNames.FindOrchFile(Path.GetFileName(first), other => File.Exists(Path.Combine(inputs.Folder, other)))
            : null;
        if (name is null || IndexOf(name) >= 0)
            return inputs;
        var path = Path.Join(Path.GetDirectoryName(files[0].Name), name);

        var afterOverride = OverrideFile.Find(inputs) is { } found ? IndexOf(found) + 1 : 0;
        files.Insert(Math.Max(1, afterOverride), Text(path));
        return inputs with { Files = files };

        int IndexOf(string sibling) => files.FindIndex(file => file.Path == Path.GetFullPath(sibling, inputs.Folder));
    }

    /// <summary>The further files that Compose reads if no file was named. Returns the same instance if there are none.</summary>
    private async Task<ComposeInputs> AddComposeFilesAsync(ComposeInputs inputs, DeployedStack? deployed)
    {
        if (DefaultFile is not { } first || !StackFileNames.IsOfCompose(first))
            return inputs;
        if (Listed.Length > 0)
        {
            if (Array.Find(Listed, path => !Exists(path)) is not { } missing)
                return OpenListed();
            await shell.Error.WriteLineAsync(
                $"WARNING: only {first} is read, because there is no file {missing}: specify each file of COMPOSE_FILE with -c");
            return inputs;
        }

        if (OverrideFile.Find(inputs) is not { } found)
            return inputs;
        if (deployed is not { ReadsOverride: false })
        {
            FoundOverride = shell.Environment.ContainsKey(ProjectPath.ConfineVariable) ? null : found;
            return inputs with { Files = [.. inputs.Files, Text(found)] };
        }

        await shell.Error.WriteLineAsync($"{OverrideFile.DescribeUnread(inputs, found, deployed.Name)}");
        return inputs;
    }

    /// <summary>As in Compose, the working folder's <c>.env</c>, which may have named the files, wins over the one beside them.</summary>
    private ComposeInputs OpenListed()
    {
        var inputs = Open(Listed);
        string[] envFiles = [Path.GetRelativePath(shell.Folder, Path.Combine(inputs.Folder, ".env")), ".env"];
        return EnvFiles.Count > 0 || envFiles[0] == envFiles[1]
            ? inputs
            : inputs with { EnvFiles = [.. envFiles.Where(Exists).Select(EnvText)] };
    }

    private ComposeInputs Open(string[] paths)
    {
        var files = Array.ConvertAll(paths, Text);
        return Common with { Files = files, Folder = Path.GetDirectoryName(files[0].Path) ?? shell.Folder };
    }

    private bool Exists(string path) => File.Exists(Path.Combine(shell.Folder, path));

    /// <summary>Null for a pipe or a device, whose mode says nothing about its data.</summary>
    private UnixFileMode? FindMode(string path)
    {
        var target = File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path;
        return shell.Files.Find(target) is { Kind: LocalFileKind.Regular }
            ? (UnixFileMode)shell.Files.Describe(target, Path.GetFileName(target)).Mode
            : null;
    }

    private ComposeText EnvText(string path) => new(
        path, Content(Path.Combine(shell.Folder, path)) ?? throw new CommandException($"there is no env file {path}"), null);

    private ComposeText Text(string path)
    {
        if (path == "-")
        {
            using var input = shell.OpenInput();
            return new ComposeText("stdin", FileText.Bytes(input), null);
        }

        var full = StackFolder.FullPath(path, shell.Folder);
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
