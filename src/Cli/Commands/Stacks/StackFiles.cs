using Orchestrator.Cli.Client;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Cli.Compose.Questions;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Cli.Previews;
using Orchestrator.Shared.Changes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>Reads the files of a stack, and reports all their problems.</summary>
internal static class StackFiles
{
    /// <exception cref="CommandException">A file cannot be read, or there are problems: all of them are in the message.</exception>
    internal static async Task<ComposeFile> ReadAsync(Shell shell, string[] given) =>
        await ReadAsync(shell, new StackFileFinder(shell, given).Open());

    /// <summary>
    /// Reads the files for a deploy: with the variables that the cluster keeps for the stack, and by the rules that its services have.
    /// </summary>
    /// <param name="stack">Null: the name in the files.</param>
    /// <param name="lifetime">That of <c>--expire</c>. Without it, a preview keeps its own.</param>
    /// <param name="repeatsWarnings">Also prints those that the last deploy has printed.</param>
    /// <exception cref="CommandException">A file cannot be read, or there are problems: all of them are in the message.</exception>
    internal static async Task<(ComposeFile File, string Folder)> ReadAsync(
        Invocation call, StackFileFinder files, string? stack, TimeSpan? lifetime, bool repeatsWarnings, CancellationToken stop)
    {
        var named = files.Open();
        var name = stack ?? ComposeReader.ReadName(named);
        var deployed = await FetchAsync(call, name, named, stop);
        var inputs = await files.CompleteAsync(named, deployed);
        if ((stack ?? ComposeReader.ReadName(inputs)) is not { Length: > 0 } final)
            return (await ReadAsync(call.Shell, inputs), inputs.Folder);
        if (final != name)
            deployed = await FetchAsync(call, final, inputs, stop);
        var variables = new StoredVariables(call.Client, final, stop) { OfForm = files.FormVariables };
        if (lifetime is not null && variables.Stored.ExpireAfter is null)
            PreviewDeploy.RequireNew(deployed!);
        lifetime ??= PreviewDeploy.KeepLifetime(variables, deployed!);
        inputs = variables.AddTo(inputs with { Deployed = OverrideFile.Record(deployed!, inputs), ExpireAfter = lifetime });
        var untracked = new UntrackedEnvFiles(call.Shell, files.EnvFiles);
        inputs = lifetime is null ? inputs : untracked.Withhold(inputs);
        var result = ComposeReader.Read(inputs);
        if (result.File is null && variables.HasUsedHidden)
            throw new CommandException($"you may only view stack {final}, so the values of its variables are hidden from you");
        await call.WarnAsync(untracked.Describe(final));
        var known = repeatsWarnings || result.File is null ? null : variables.Stored.Inputs;
        var file = await ReportAsync(call.Shell, result with { Warnings = [.. result.Warnings.Where(IsNew)] });
        call.Variables = file.Usage.ListValues();
        var ofMeaning = FormerReadingPlan.Ask(file, inputs, named, deployed!, variables.Stored);
        if (lifetime is null && deployed!.Services.Count == 0)
            await PreviewDeploy.RequireOrdinaryAsync(call, file, final, stop);
        var ofVariables = variables.ListWarnings(inputs).ToList();
        await call.WarnAsync(ofVariables.Where(IsNew));
        file = variables.WithUses(file, inputs, ListNames(inputs)) with { Name = final, Warnings = [.. result.Warnings, .. ofVariables] };
        var ofOverride = files.FoundOverride is { } found ? OverrideFile.Ask(named, found, deployed!, variables.Stored.Inputs) : [];
        List<FileQuestion> questions = [.. ofOverride.Select(one => new FileQuestion(one)), .. ofMeaning, .. file.Questions];
        return (file with { Questions = questions, Withheld = lifetime is null ? null : untracked }, inputs.Folder);

        bool IsNew(string warning) => !KnownNotices.Contains(known, warning);
    }

    /// <summary>Reads the files for <c>stack config</c>. It needs no cluster, but takes the stored variables if one responds.</summary>
    /// <param name="stack">Null: the name in the files.</param>
    /// <exception cref="CommandException">A file cannot be read, or there are problems: all of them are in the message.</exception>
    internal static async Task<ComposeFile> ReadConfigAsync(Invocation call, StackFileFinder files, string? stack, CancellationToken stop)
    {
        var inputs = await files.CompleteAsync(files.Open(), deployed: null);
        if ((stack ?? ComposeReader.ReadName(inputs)) is not { Length: > 0 } name)
            return await ReadAsync(call.Shell, inputs, "To use a stack's stored variables, specify the stack: orch stack config STACK");
        inputs = inputs with { Name = name };
        try
        {
            return await ReadAsync(call.Shell, new StoredVariables(call.Client, name, stop).AddTo(inputs));
        }
        catch (Exception e) when (stack is null && e is EngineException or EngineUnreachableException)
        {
            await call.WarnAsync([$"WARNING: the stored variables of stack {name} are not read: {e.Message}"]);
            return await ReadAsync(call.Shell, inputs);
        }
    }

    internal static string PathOf(string stack) => $"/orch/stacks/{EngineClient.Name(stack)}";

    /// <summary>The stack as the cluster has it; without services if it is new.</summary>
    internal static async Task<DeployedStack> FetchAsync(EngineClient client, string stack, CancellationToken stop)
    {
        try
        {
            return new(stack, (await client.GetAsync<StackSpec>(PathOf(stack), stop)).Services);
        }
        catch (EngineException e) when (e.Status == 404)
        {
            return new(stack, []);
        }
    }

    /// <summary>The merged files as YAML, with their variables.</summary>
    /// <exception cref="CommandException">A file cannot be read, or is not a stack file.</exception>
    internal static async Task<string> TemplateAsync(StackFileFinder files)
    {
        var inputs = await files.CompleteAsync(files.Open(), deployed: null);
        var (source, problems) = ComposeReader.Merge(inputs with { KeepsVariables = true });
        return source is null ? throw Refuse(problems) : ComposeWriter.WriteTemplate(source);
    }

    /// <param name="advice">Follows the problems if a variable has no value.</param>
    private static Task<ComposeFile> ReadAsync(Shell shell, ComposeInputs inputs, string? advice = null) =>
        ReportAsync(shell, ComposeReader.Read(inputs), advice);

    private static async Task<ComposeFile> ReportAsync(Shell shell, ComposeResult result, string? advice = null)
    {
        foreach (var warning in result.Warnings)
            await shell.Error.WriteLineAsync(warning + "\n");
        var isAdvised = advice is not null
            && result.Problems.Any(problem => problem.Message.StartsWith(Interpolation.Missing, StringComparison.Ordinal));
        return result.File ?? throw Refuse(isAdvised ? [.. result.Problems, new("", advice!)] : result.Problems);
    }

    /// <summary>The names that the stack remembers. They have no folders, because those differ between checkouts.</summary>
    private static List<string> ListNames(ComposeInputs inputs)
    {
        string[] passing = ["/dev/", "/proc/", Path.GetTempPath()];
        var project = Path.TrimEndingDirectorySeparator(inputs.Folder) + Path.DirectorySeparatorChar;
        return [.. inputs.Files.Select(file => file.Path is { } path && IsLasting(path) ? Path.GetFileName(path) : StackInputs.Unnamed)];

        bool IsLasting(string path) =>
            path.StartsWith(project, StringComparison.Ordinal) || !passing.Any(start => path.StartsWith(start, StringComparison.Ordinal));
    }

    private static CommandException Refuse(IReadOnlyList<Problem> problems) => new(string.Join('\n', problems.Select(p => p.ToString())));

    /// <summary>Null without a name.</summary>
    private static async Task<DeployedStack?> FetchAsync(Invocation call, string? stack, ComposeInputs inputs, CancellationToken stop)
    {
        if (string.IsNullOrEmpty(stack))
            return null;
        try
        {
            await call.Client.PrefetchAsync([new(PathOf(StackDeploy.Name(stack))), new(StackEnvCommands.PathOf(stack))], stop);
            return await FetchAsync(call.Client, stack, stop);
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
            StoredNames = () =>
            {
                asked = true;
                return [];
            },
        });
        return asked;
    }
}
