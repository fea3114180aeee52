using Orchestrator.Cli.Client;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compose;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>Finds and reads the files of a stack, and reports all their problems.</summary>
internal static class StackFiles
{
    /// <exception cref="CommandException">A file cannot be read, or there are problems: all of them are in the message.</exception>
    internal static async Task<ComposeFile> ReadAsync(Shell shell, string[]? given) =>
        await ReadAsync(shell, await WithOverrideAsync(shell, given, Inputs(shell, given)));

    /// <summary>
    /// Reads the files for a deploy: with the variables that the cluster keeps for the stack, and by the rules that its services have.
    /// </summary>
    /// <param name="stack">Null: the name in the files.</param>
    /// <exception cref="CommandException">A file cannot be read, or there are problems: all of them are in the message.</exception>
    internal static async Task<ComposeFile> ReadAsync(Invocation call, string[]? given, string? stack, CancellationToken stop)
    {
        var inputs = Inputs(call.Shell, given);
        var name = stack ?? ComposeReader.ReadName(inputs);
        var deployed = await FetchAsync(call, name, inputs, stop);
        if (deployed?.ReadsOverride != false)
            inputs = await WithOverrideAsync(call.Shell, given, inputs);
        else if (given is not { Length: > 0 } && OverrideFile.Find(inputs) is { } unread)
            await call.WarnAsync([OverrideFile.DescribeUnread(inputs, unread, deployed.Name)]);
        if ((stack ?? ComposeReader.ReadName(inputs)) is not { Length: > 0 } final)
            return await ReadAsync(call.Shell, inputs);
        if (final != name)
            deployed = await FetchAsync(call, final, inputs, stop);
        var variables = new StoredVariables(call.Client, final, stop);
        inputs = inputs with { Stored = variables.Find, Deployed = OverrideFile.Record(deployed!, inputs) };
        var file = await ReadAsync(call.Shell, inputs);
        if (variables.ListUnused() is [_, ..] unused)
        {
            await call.WarnAsync(
                [$"WARNING: the file does not use the stored {string.Join(", ", unused)}: a container gets a variable only by its 'environment'"]);
        }

        return variables.WithUses(file, inputs) with { Name = final };
    }

    /// <summary>Reads the files for <c>stack config</c>. It needs no cluster, but takes the stored variables if one responds.</summary>
    /// <param name="stack">Null: the name in the files.</param>
    /// <exception cref="CommandException">A file cannot be read, or there are problems: all of them are in the message.</exception>
    internal static async Task<ComposeFile> ReadConfigAsync(Invocation call, string[]? given, string? stack, CancellationToken stop)
    {
        var inputs = await WithOverrideAsync(call.Shell, given, Inputs(call.Shell, given));
        if ((stack ?? ComposeReader.ReadName(inputs)) is not { Length: > 0 } name)
            return await ReadAsync(call.Shell, inputs, "For the stored variables of a stack, name it: orch stack config STACK");
        try
        {
            return await ReadAsync(call.Shell, inputs with { Stored = new StoredVariables(call.Client, name, stop).Find });
        }
        catch (Exception e) when (stack is null && e is EngineException or EngineUnreachableException)
        {
            await call.WarnAsync([$"WARNING: the stored variables of stack {name} are not read: {e.Message}"]);
            return await ReadAsync(call.Shell, inputs);
        }
    }

    /// <summary>The stack as the cluster has it; without services if it is new.</summary>
    internal static async Task<DeployedStack> FetchAsync(EngineClient client, string stack, CancellationToken stop)
    {
        try
        {
            return new(stack, (await client.GetAsync<StackSpec>($"/orch/stacks/{EngineClient.Name(stack)}", stop)).Services);
        }
        catch (EngineException e) when (e.Status == 404)
        {
            return new(stack, []);
        }
    }

    /// <summary>The merged files as YAML, with their variables.</summary>
    /// <exception cref="CommandException">A file cannot be read, or is not a stack file.</exception>
    internal static async Task<string> TemplateAsync(Shell shell, string[]? given)
    {
        var inputs = await WithOverrideAsync(shell, given, Inputs(shell, given));
        var (source, problems) = ComposeReader.Merge(inputs with { KeepsVariables = true });
        return source is null ? throw Refuse(problems) : ComposeWriter.WriteTemplate(source);
    }

    /// <summary>The folder that the files' relative paths refer to.</summary>
    internal static string FolderOf(Shell shell, string[]? given) => given is [not "-" and var first, ..]
        ? Path.GetDirectoryName(Path.GetFullPath(Path.Combine(shell.Folder, first)))!
        : shell.Folder;

    /// <param name="advice">Follows the problems if a variable has no value.</param>
    private static async Task<ComposeFile> ReadAsync(Shell shell, ComposeInputs inputs, string? advice = null)
    {
        var result = ComposeReader.Read(inputs);
        foreach (var warning in result.Warnings)
            await shell.Error.WriteLineAsync(warning + "\n");
        var isAdvised = advice is not null
            && result.Problems.Any(problem => problem.Message.StartsWith(Interpolation.Missing, StringComparison.Ordinal));
        return result.File ?? throw Refuse(isAdvised ? [.. result.Problems, new("", advice!)] : result.Problems);
    }

    private static CommandException Refuse(IReadOnlyList<Problem> problems) => new(string.Join('\n', problems.Select(p => p.ToString())));

    /// <summary>Null without a name.</summary>
    private static async Task<DeployedStack?> FetchAsync(Invocation call, string? stack, ComposeInputs inputs, CancellationToken stop)
    {
        if (string.IsNullOrEmpty(stack))
            return null;
        try
        {
            return await FetchAsync(call.Client, StackDeploy.Name(stack), stop);
        }
        catch (Exception e) when (e is EngineException or EngineUnreachableException && !NeedsVariables(inputs))
        {
            await ReadAsync(call.Shell, inputs); // the mistakes of a file are reported without a manager too
            throw;
        }
    }

    /// <summary>Whether the files ask for a variable, which the cluster may keep.</summary>
    private static bool NeedsVariables(ComposeInputs inputs)
    {
        var asked = false;
        ComposeReader.Read(inputs with
        {
            Stored = _ =>
            {
                asked = true;
                return null;
            },
        });
        return asked;
    }

    /// <summary>Adds the override file if no file was named, as Compose does, and says so.</summary>
    private static async Task<ComposeInputs> WithOverrideAsync(Shell shell, string[]? given, ComposeInputs inputs)
    {
        if (given is { Length: > 0 } || !StackFileNames.IsOfCompose(inputs.Files[0].Name))
            return inputs;
        if (ComposeReader.HasVariable(inputs, "COMPOSE_FILE"))
        {
            await shell.Error.WriteLineAsync($"WARNING: only {inputs.Files[0].Name} is read: name each file of COMPOSE_FILE with -c");
            return inputs;
        }

        if (OverrideFile.Find(inputs) is not { } found)
            return inputs;
        await shell.Error.WriteLineAsync($"Reading {inputs.Files[0].Name} and {found}");
        return inputs with { Files = [.. inputs.Files, Text(shell, found)] };
    }

    private static ComposeInputs Inputs(Shell shell, string[]? given)
    {
        string[] paths = given is { Length: > 0 } ? given
            : StackFileNames.Defaults.FirstOrDefault(f => File.Exists(Path.Combine(shell.Folder, f))) is { } found ? [found]
            : throw new CommandException(
                "no stack file: name one with -c, or run the command in a folder with one of "
                + string.Join(", ", StackFileNames.Defaults));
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
