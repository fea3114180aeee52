using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Changes;
using Orchestrator.Cli.Commands.Stacks;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;

namespace Orchestrator.Cli.Commands.Dashboards;

/// <summary>A deploy for a browser, which gets the messages of all stages with the manager's response.</summary>
/// <param name="accepted">The keys of the questions to which the user has said yes.</param>
internal abstract class BrowserFrontEnd<TResponse>(IReadOnlyList<string> accepted) : IDeployFrontEnd<TResponse>, IQuestioner
{
    public TerminalWriter Progress => TerminalWriter.Discard;

    public IQuestioner User => this;

    public bool Asks => true;

    protected IReadOnlyList<string> Accepted => accepted;

    protected DeployNotices Notices { get; private set; } = new();

    public Task ShowAsync(DeployNotices notices)
    {
        Notices = Notices.Add(notices);
        return Task.CompletedTask;
    }

    /// <summary>The page has one button for all questions, so a choice gets its safe answer.</summary>
    public bool? FindAnswer(Question question) => question.Choice is not null ? question.ScriptAnswer
        : accepted.Contains(question.Key) ? true
        : null;

    /// <summary>The page shows the refusal, and sends the request again with the keys.</summary>
    public Task<Dictionary<string, bool>> AskAsync(IReadOnlyList<Question> open, CancellationToken stop) =>
        throw new ApiException(409, "The deploy needs your answer.", [.. open.Select(question => question.ToProblem())]);

    public abstract Task<TResponse> SubmitAsync(DeployRequest request, CancellationToken stop);
}

internal sealed class BrowserDryRun() : BrowserFrontEnd<StackDryRun>([])
{
    public override async Task<StackDryRun> SubmitAsync(DeployRequest request, CancellationToken stop)
    {
        var dryRun = await request.DryRunAsync([("ask", "1")], stop);
        return dryRun with
        {
            Warnings = [.. Notices.Warnings, .. dryRun.Warnings],
            Plan = dryRun.Plan! with { Mounts = [.. Notices.Lines, .. dryRun.Plan.Mounts] },
            Questions = request.Questions,
        };
    }
}

internal sealed class BrowserDeploy(IReadOnlyList<string> accepted) : BrowserFrontEnd<StackReply>(accepted)
{
    public override async Task<StackReply> SubmitAsync(DeployRequest request, CancellationToken stop)
    {
        var path = EngineClient.Query(request.Path, [("ask", "1"), .. Accepted.Select(loss => ("accept", (string?)loss))]);
        var reply = await request.SendAsync(() => path, stop);
        return reply with { Warnings = [.. Notices.Warnings, .. reply.Warnings] };
    }
}
