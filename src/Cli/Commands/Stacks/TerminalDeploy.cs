using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Changes;
using Orchestrator.Cli.Commands.Progress;
using Orchestrator.Cli.Output;
using Orchestrator.Cli.Previews;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>A deploy in a terminal or a script. Its result is the exit code.</summary>
internal sealed class TerminalDeploy(Invocation call, DeployOptions options) : IDeployFrontEnd<int>
{
    private const int WouldChangeCode = 2;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    public QuestionPrompt Prompt { get; init; } = new(call, isForced: false);

    /// <summary>Prints no progress.</summary>
    public bool Quiet { get; init; }

    /// <summary>A dry run says with its exit code whether the deploy would change something.</summary>
    public bool ExitsOnChange { get; init; }

    /// <summary>Replaces the time for which new tasks are watched.</summary>
    public TimeSpan? Monitor { get; init; }

    /// <summary>The timestamp of the command's start. The cluster orders deploys by it, however long each one builds.</summary>
    public long Began { get; init; } = call.Shell.Time.GetTimestamp();

    public TerminalWriter Progress => Quiet && !options.IsDryRun ? TerminalWriter.Discard : call.Shell.Out;

    public IQuestioner User => Prompt;

    public async Task ShowAsync(DeployNotices notices)
    {
        foreach (var line in notices.Lines)
            await Progress.WriteLineAsync($"{line}");
        await call.WarnAsync(notices.Warnings);
    }

    public Task<int> SubmitAsync(DeployRequest request, CancellationToken stop) =>
        options.IsDryRun ? DryRunAsync(request, stop) : DeployAsync(request, stop);

    private async Task<int> DryRunAsync(DeployRequest request, CancellationToken stop)
    {
        var dryRun = await request.DryRunAsync(Prompt.Query, stop);
        await call.WarnAsync([.. request.Questions.Select(question => $"The deploy will ask: {question.Text}"), .. dryRun.Warnings]);
        await call.WarnAsync(request.ListBuildWarnings());
        await ShowAsync(new() { Lines = [.. PlanText.Describe(dryRun.Changes, dryRun.Plan, PlanText.DryRunHeading)] });
        return ExitsOnChange && WouldChange(dryRun) ? WouldChangeCode : 0;
    }

    /// <summary>
    /// Only an object that is created, updated or removed counts. A service that just runs again, as with <c>run: every-deploy</c>, would
    /// make every stack differ from its file.
    /// </summary>
    private static bool WouldChange(StackDryRun dryRun) => dryRun.Changes.Select(change => change.Action)
        .Concat(dryRun.Plan?.Changes.Select(change => change.Action) ?? []).Any(action => action != StackAction.Unchanged);

    private async Task<int> DeployAsync(DeployRequest request, CancellationToken stop)
    {
        var (file, stack, _) = request.Project;
        var wait = new ServiceWaiter(call) { Quiet = Quiet, Stack = stack, Period = Monitor };
        var path = EngineClient.Query(
            request.Path, ("exclusive", options.Detach ? null : "1"), ("monitor", ClusterWatch.Milliseconds(wait.Monitor)));
        var reply = await Prompt.SendAsync(path, consented => SendInTurnAsync(request, consented, wait, stop), stop);
        await PlanText.WriteAsync(call, reply, Progress, stop);
        var code = options.Detach ? 0 : await wait.WaitAsync(reply, stop);
        if (code == 0)
            await PreviewDeploy.WriteUrlAsync(call, file, stack, reply);
        return code;
    }

    /// <summary>Waits while another deploy holds the stack.</summary>
    private async Task<StackReply> SendInTurnAsync(DeployRequest request, string path, ServiceWaiter wait, CancellationToken stop)
    {
        for (string? announced = null; ;)
        {
            try
            {
                if (!options.Detach)
                    await wait.RecordBaselineAsync(request.Project.Filter, stop);
                return await wait.SendAsync(request.Spec, () => request.SendAsync(WithAge, stop), stop);
            }
            catch (EngineException refused) when (refused.Problems.Any(problem => problem.Member == DeployStatus.HeldMember))
            {
                announced = await WaitForHolderAsync(request.Project.Stack, announced, stop);
            }
        }

        string WithAge() => EngineClient.Query(path, ("waited", ClusterWatch.Milliseconds(call.Shell.Time.GetElapsedTime(Began))));
    }

    /// <returns>The last line that was printed.</returns>
    private async Task<string?> WaitForHolderAsync(string stack, string? announced, CancellationToken stop)
    {
        while (await call.Client.DeploysAsync(stack, stop) is [{ HasEnded: false } holder, ..] && IsAwaited(holder))
        {
            var alternative = holder.Step.IsEarly ? DeployText.CancelAdvice(holder) : "to replace that deploy immediately, use --detach";
            var line = $"Waiting for {DeployText.Describe(holder)}{(alternative is null ? "" : $"; {alternative}")}.";
            await call.WarnAsync(line == announced ? [] : [announced = line]);
            await Task.Delay(PollInterval, call.Shell.Time, stop);
        }

        return announced;
    }

    /// <summary>A detached deploy waits only for migrations, and takes over from an update.</summary>
    private bool IsAwaited(DeployStatus holder) => holder.Step.IsEarly || (!options.Detach && !holder.AwaitsOperator);
}
