using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Changes;
using Orchestrator.Cli.Commands.Stacks;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;

namespace Orchestrator.Cli.Commands.Dashboards;

/// <summary>The answers that a form sends with its request.</summary>
/// <param name="Accepted">The keys or the codes of the questions to which the user has said yes.</param>
/// <param name="IsForced">The user overrides the stack's protection.</param>
internal sealed record FormConsent(IReadOnlyList<string> Accepted, bool IsForced)
{
    internal (string Name, string? Value)[] Query =>
        [("ask", "1"), ("force", IsForced ? "1" : null), .. Accepted.Select(answer => ("accept", (string?)answer))];

    internal bool Accepts(Question question) => Accepted.Contains(question.Key) || Accepted.Contains(question.Code);
}

/// <summary>A deploy for a browser, which gets the messages of all stages with the manager's response.</summary>
internal abstract class BrowserFrontEnd<TResponse>(FormConsent consent) : IDeployFrontEnd<TResponse>, IQuestioner
{
    public TerminalWriter Progress => TerminalWriter.Discard;

    public IQuestioner User => this;

    public bool Asks => true;

    protected FormConsent Consent => consent;

    protected DeployNotices Notices { get; private set; } = new();

    public Task ShowAsync(DeployNotices notices)
    {
        Notices = Notices.Add(notices);
        return Task.CompletedTask;
    }

    /// <summary>A form can only say yes, so it is not asked about a choice to which a script says yes too.</summary>
    public virtual bool? FindAnswer(Question question) =>
        consent.Accepts(question) || question is { Choice: not null, ScriptAnswer: true } ? true : null;

    /// <summary>The page shows the refusal, and sends the request again with the keys.</summary>
    public Task<Dictionary<string, bool>> AskAsync(IReadOnlyList<Question> open, CancellationToken stop) =>
        throw new ApiException(409, "The deploy needs your answer.", [.. open.Select(question => question.ToProblem())]);

    public abstract Task<TResponse> SubmitAsync(DeployRequest request, CancellationToken stop);
}

internal sealed class BrowserDryRun(FormConsent consent) : BrowserFrontEnd<StackDryRun>(consent)
{
    public override async Task<StackDryRun> SubmitAsync(DeployRequest request, CancellationToken stop)
    {
        var dryRun = await request.DryRunAsync(Consent.Query, stop);
        return dryRun with
        {
            Before = null, After = null, // no page shows them
            Warnings = [.. Notices.Warnings, .. dryRun.Warnings, .. request.ListBuildWarnings()],
            Plan = dryRun.Plan! with { Mounts = [.. Notices.Lines, .. dryRun.Plan.Mounts] },
            Questions = request.Questions,
        };
    }
}

/// <param name="digest">The <see cref="ChangePlan.Digest"/> of the plan that the user has seen.</param>
internal sealed class BrowserDeploy(FormConsent consent, string? digest) : BrowserFrontEnd<StackReply>(consent)
{
    /// <summary>The form has offered each choice, so one without a yes has a no.</summary>
    public override bool? FindAnswer(Question question) => base.FindAnswer(question) ?? (question.Choice is null ? null : false);

    public override async Task<StackReply> SubmitAsync(DeployRequest request, CancellationToken stop)
    {
        var path = EngineClient.Query(request.Path, [.. Consent.Query, ("digest", digest)]);
        var reply = await request.SendAsync(() => path, stop);
        return reply with { Warnings = [.. Notices.Warnings, .. reply.Warnings] };
    }
}
