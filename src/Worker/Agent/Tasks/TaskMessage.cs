using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Agent.Execution;
using Orchestrator.Worker.Agent.Readiness;

namespace Orchestrator.Worker.Agent.Tasks;

/// <summary>A message in the inbox of a <see cref="TaskRunner"/>: an assignment, or the result of work beside its loop.</summary>
internal sealed record TaskMessage
{
    public TaskAssignment? Assigned { get; init; }
    public bool DrainFirst { get; init; }
    public bool Removed { get; init; }
    public TaskExit? Exit { get; init; }
    public TaskHealth? Health { get; init; }
    public ReadinessVerdict? Readiness { get; init; }
    public HooksResult? Hooks { get; init; }
    public PortScan? Scan { get; init; }
    public PullStatus? Image { get; init; }
    public ReadinessUpdate? Listening { get; init; }
}

/// <summary>The end of a task's <c>post_start</c> hooks.</summary>
/// <param name="Failure">Null when all hooks succeeded.</param>
internal sealed record HooksResult(string? Failure);

/// <summary>The state of the download of a task's image.</summary>
/// <param name="Wait">Null: the download is in progress.</param>
internal sealed record PullStatus(ImageWait? Wait);
