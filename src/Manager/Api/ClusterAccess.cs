using System.Security.Cryptography;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Manager.Users.Api;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Api;

/// <summary>The API's access to the cluster. Turns a missing manager and refused commands into the matching HTTP status.</summary>
public sealed class ClusterAccess(ISwarmNode node, TimeProvider time)
{
    public const string NoManager =
        "This node is not a swarm manager. Use \"orch swarm init\" or \"orch swarm join\" (or docker's) to connect this node to a swarm and try again.";

    /// <summary>The time to write into commands.</summary>
    internal DateTimeOffset Now => time.GetUtcNow();

    internal TimeProvider Time => time;

    /// <inheritdoc cref="ClusterApiHost.AskNodes"/>
    internal AskNodes? AskNodes { get; init; }

    /// <inheritdoc cref="ClusterApiHost.ListSnapshots"/>
    internal ListSnapshots? ListSnapshots { get; init; }

    /// <summary>The manager that runs here, else 503.</summary>
    internal RunningManager Manager => node.Manager ?? throw new ApiException(503, node.NoManagerReason + FrozenNote);

    /// <summary>Whether this manager still runs here: a demotion ends it.</summary>
    internal bool Runs(RunningManager manager) => ReferenceEquals(node.Manager?.Cluster, manager.Cluster);

    /// <summary>The newest state, else 503.</summary>
    internal ClusterState State => Manager.Cluster.Current;

    /// <summary>The newest state as the caller may see it, else 503. Routes that admit deployers read this one.</summary>
    internal ClusterState StateFor(ApiRequest request) => Restrict(State, request);

    internal static ClusterState Restrict(ClusterState state, ApiRequest request) => request.Deployer switch
    {
        null => state,
        { IsViewing: true } deployer => DeployerView.BuildWithViewed(state, deployer.Spec),
        var deployer => DeployerView.Build(state, deployer.Spec),
    };

    /// <summary>The newest state, or null when this node is not a manager.</summary>
    internal ClusterState? StateOrNone => node.Manager?.Cluster.Current;

    /// <summary>
    /// Waits until this manager's state holds every change that was acknowledged before the call; 503 on a node that is not a manager.
    /// </summary>
    /// <exception cref="ClusterUnavailableException">There is no leader.</exception>
    internal Task FreshAsync(CancellationToken stop) => Manager.Cluster.FreshAsync(stop);

    /// <summary>Has the cluster carry out a command of the request's client.</summary>
    internal async Task<Outcome> ProposeAsync(Command command, ApiRequest request)
    {
        request.BeginChange();
        var manager = Manager;
        manager.SpaceGuard?.RequireSpace(command);
        if (request.Deployer is { } deployer)
            UserAccess.DemandImages(manager.Cluster.Current, deployer, command);
        // From three managers on, the others are a majority without this one's journal.
        if (manager.JournalProblem() is { } problem && manager.Managers.View.Members.Count(m => m.Votes) < 3)
            throw new ApiException(503, $"{problem}. Nothing was changed");
        try
        {
            var outcome = await manager.Cluster.ProposeAsync(Sign(command, request), request.Stop);
            return outcome.Refusal is { } refusal ? throw Refused(refusal) : outcome;
        }
        catch (ClusterUnavailableException lost) when (manager.JournalProblem() is { } cause)
        {
            // The exception's own message would blame the other managers, and suggest a new cluster.
            throw new ApiException(503, $"{cause}.{LeaderForwarder.Unsure}", inner: lost);
        }
    }

    /// <summary>Names the request's client in the command: for the audit trail, and for the check of a user's rights.</summary>
    internal static Command Sign(Command command, ApiRequest request) => command with
    {
        By = CallAudit.FindClient(request.Http), ClientAddress = CallAudit.FindAddress(request.Http), UserId = request.User?.User.Id,
    };

    internal static string NewId() => IdText.Cluster(RandomNumberGenerator.GetBytes(17));

    public static ApiException Refused(Refusal refusal) => new(
        refusal.Kind switch
        {
            RefusalKind.Invalid => 400,
            RefusalKind.Denied => 403,
            RefusalKind.NotFound => 404,
            RefusalKind.Conflict => 409,
            RefusalKind.OutOfSequence => 500, // as Docker responds
            _ => throw new System.Diagnostics.UnreachableException(),
        },
        refusal.Message,
        refusal.Problems);

    /// <summary>Returns 503 when the cluster has no leader: the request itself was right.</summary>
    internal ApiException? Translate(Exception failure) => failure is ClusterUnavailableException unavailable
        ? new ApiException(503, node.ExpiredCertificate ?? WithOwnCause(unavailable.Message) + FrozenNote, inner: unavailable)
        : null;

    /// <summary>No list of tasks can be had while they are frozen for want of a leader, so the error says it.</summary>
    private string FrozenNote => node.Conditions.Any(own => own.Type == ConditionTypes.VolumeFrozen)
        ? " Tasks on this node are frozen: \"orch problems\" names them."
        : "";

    /// <summary>The other managers may all run, so a new cluster would give their newest entries up for nothing.</summary>
    private string WithOwnCause(string message) => FindOwnCause() is { } cause
        ? message.Replace(LeaderForwarder.NewClusterAdvice, LeaderForwarder.RetryAdvice, StringComparison.Ordinal)
            .Replace(LeaderForwarder.RetryAdvice, $"The cause may be here: {cause}.", StringComparison.Ordinal)
        : message;

    private string? FindOwnCause() => node.Manager?.JournalProblem()
        ?? node.Conditions.FirstOrDefault(own => own.Type is ConditionTypes.CpuPressure or ConditionTypes.CertificateTimeInvalid)?.Message;
}
