using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Changes;
using Orchestrator.Cli.Commands.Systems;
using Orchestrator.Cli.Previews;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary><c>orch stack rm</c></summary>
internal static class StackRemoveCommand
{
    /// <summary>The waits between two looks at a removal, which usually ends within a second.</summary>
    internal static readonly Backoff Polls = new()
    {
        First = TimeSpan.FromMilliseconds(25), Factor = 1.3, Max = TimeSpan.FromMilliseconds(500),
    };

    internal static Command Create(Shell shell)
    {
        var detach = new Option<bool>("--detach", "-d") { Description = "Do not wait for stack removal", DefaultValueFactory = _ => true };
        var volumes = Flags.Switch("--volumes", "Also delete the stack's volumes, their copies and its variables (asks first)", "-v");
        var (consent, names) = (new ConsentFlags(), Flags.Several("STACK"));
        Symbol[] symbols = [consent.Accept, detach, consent.Force, volumes, names];
        return new Command("rm", "Remove one or more stacks").Also("remove", "down")
            .WithAction(shell, symbols, (call, stop) => call.EachAsync(call.Get(names), async name =>
            {
                if (call.Get(volumes))
                {
                    await RemoveWithDataAsync(call, name, consent.Read(call), stop);
                    return;
                }

                // The flag is on by default. Only a user who gives it accepts that a slow service outlasts its dependencies.
                var path = EngineClient.Query(PathOf(name), ("detach", call.Has(detach) && call.Get(detach) ? "1" : null));
                await PrintAsync(call, await RemoveAsync(call, name, path, consent.Read(call), stop), stop);
                if (!call.Get(detach))
                    await WaitUntilGoneAsync(call, name, stop);
            }));
    }

    /// <summary>Returns what was removed. If there is no such stack, prints that and returns nothing.</summary>
    internal static Task<IReadOnlyList<StackChange>> RemoveAsync(Invocation call, string name, CancellationToken stop) =>
        RemoveAsync(call, name, PathOf(name), new(call, isForced: false), stop);

    private static string PathOf(string name) => $"/orch/stacks/{EngineClient.Name(name)}";

    private static async Task<IReadOnlyList<StackChange>> RemoveAsync(
        Invocation call, string name, string path, QuestionPrompt prompt, CancellationToken stop)
    {
        try
        {
            var reply = await prompt.SendAsync<StackReply>(HttpMethod.Delete, path, stop);
            await PlanText.WarnAsync(call, reply.Warnings);
            return reply.Changes;
        }
        catch (EngineException e) when (e.Status == 404)
        {
            await StackCommands.ReportMissingAsync(call, name, stop);
            return [];
        }
    }

    /// <summary>Waits until no task of the stack is left running.</summary>
    internal static async Task WaitUntilGoneAsync(Invocation call, string name, CancellationToken stop)
    {
        await using var watch = new ClusterWatch(call.Client, services: null, Flags.Filters(null, ("label", StackCommands.NamespaceLabel(name))));
        do
            await watch.WaitForChangeAsync(Timeout.InfiniteTimeSpan, call.Shell.Time, stop);
        while (watch.Tasks.Any(t => !t.Status.State.IsTerminal()));
    }

    /// <summary>The data outlasts its stack, so the command also works after a plain removal, and after its own failure.</summary>
    private static async Task RemoveWithDataAsync(Invocation call, string name, QuestionPrompt prompt, CancellationToken stop)
    {
        // A pattern gives no ordinary stack, so a name without a preview has nothing else that its user could remove.
        if (await FindPreviewAsync(call, name, stop) is not null || await PreviewDeploy.FindPatternUserAsync(call, name, stop) is not null)
        {
            await RemovePreviewAsync(call, name, prompt, stop);
            return;
        }

        var data = await StackData.ReadAsync(call, name, stop);
        var question = ControlCharacters.EscapeKeepingLines(string.Join('\n', data.Describe()));
        if (data.HasContent && !prompt.IsForced && !await Confirmation.ConfirmAsync(call, question, stop))
            throw new CommandException("nothing was changed. To confirm in a script, use --force");
        try
        {
            var path = EngineClient.Query(PathOf(name), ("volumes", "1"));
            var reply = await prompt.SendAsync<StackReply>(HttpMethod.Delete, path, stop);
            await PlanText.WarnAsync(call, reply.Warnings);
            await PrintAsync(call, reply.Changes, stop);
        }
        catch (EngineException e) when (e.Status == 404)
        {
            if (data.IsEmpty)
                await ReportNoDataAsync(call, name);
        }

        await data.DeleteAsync(stop);
    }

    /// <summary>The leader deletes the data, as it does at the expiry, so the removal does not depend on this command's wait.</summary>
    private static async Task RemovePreviewAsync(Invocation call, string name, QuestionPrompt prompt, CancellationToken stop)
    {
        var question =
            $"WARNING! This removes preview {ControlCharacters.Escape(name)}, and permanently deletes its volumes and variables.";
        if (!prompt.IsForced && !await Confirmation.ConfirmAsync(call, question, stop))
            throw new CommandException("nothing was changed. To confirm in a script, use --force");
        try
        {
            var path = EngineClient.Query(PathOf(name), ("preview", "1"));
            var reply = await prompt.SendAsync<StackReply>(HttpMethod.Delete, path, stop);
            await PlanText.WarnAsync(call, reply.Warnings);
            await PrintAsync(call, reply.Changes, stop);
        }
        catch (EngineException e) when (e.Status == 404)
        {
            await ReportNoDataAsync(call, name); // it has expired, or its first deploy has failed
            return;
        }

        PreviewRemoval? removal;
        for (var poll = 1; (removal = (await FindPreviewAsync(call, name, stop))?.Removal) is { Error: null }; poll++)
            await Task.Delay(Polls.Delay(poll, jitter: 0), call.Shell.Time, stop);
        if (removal is null)
            await call.Shell.Out.WriteLineAsync($"Removed preview {name} with its data");
        else if (removal.AwaitsNodes)
            await call.WarnAsync([$"WARNING: {removal.Error}"]);
        else
            throw new CommandException($"preview {name} is not completely removed: {removal.Error}. The cluster keeps retrying");
    }

    /// <summary>It suggests no similar name: that of an expired preview is similar to those of other people's previews.</summary>
    private static async Task ReportNoDataAsync(Invocation call, string name) =>
        await call.Shell.WriteErrorAsync(StackCommands.DescribeMissing(name));

    private static async Task<StackSummary?> FindPreviewAsync(Invocation call, string name, CancellationToken stop) =>
        (await call.Client.GetAsync<IReadOnlyList<StackSummary>>("/orch/stacks", stop))
        .FirstOrDefault(stack => stack.Name == name && stack.ExpireAfter is not null);

    private static async Task PrintAsync(Invocation call, IEnumerable<StackChange> changes, CancellationToken stop)
    {
        foreach (var change in changes)
            await call.Shell.Out.WriteLineAsync($"Removing {change.Kind} {change.Name}");
        await call.Shell.Out.FlushAsync(stop);
    }
}
