using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Orchestrator.Daemon.Identity;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Daemon.Roles;

/// <summary>
/// Reconciles this node's role with the one that the cluster gives it. A step that failed or was interrupted is repeated, so each one can
/// run again.
/// </summary>
internal sealed class RoleReconciler(
    NodeFiles files, IdentityHolder identity, LocalManager manager, CertificateRenewal renewal, LoopServices services)
{
    /// <summary>The delays between attempts to start a suspended manager. Each attempt may start <c>orch-journal</c>.</summary>
    private static readonly Backoff ResumeBackoff = new() { First = TimeSpan.FromSeconds(1), Max = TimeSpan.FromSeconds(20) };

    private readonly ILogger log = services.Log;
    private readonly Wakeup wakeup = new();
    private NodeRole? wanted;
    private int resumeAttempts;

    /// <summary>Records the role in a message of the agent's session. <see cref="StepAsync"/> acts on it later.</summary>
    internal void Observe(Assignments message)
    {
        if (message.Role is { } role)
            wanted = role;
        if (message.Role is not null || message.Managers is not null)
            Wake();
    }

    /// <summary>Another step may be due.</summary>
    internal void Wake() => wakeup.Set();

    /// <summary>Waits until another step may be due.</summary>
    internal async Task WaitAsync(CancellationToken stop)
    {
        resumeAttempts = manager.Outage is null ? 0 : resumeAttempts + 1;
        await (resumeAttempts > 0
            ? Task.Delay(ResumeBackoff.Delay(resumeAttempts, services.Jitter()), services.Time, stop)
            : wakeup.WaitAsync(stop));
        wakeup.Reset();
    }

    internal Task StepAsync(CancellationToken stop) => RoleStepPlan.Next(wanted, ReadState()) switch
    {
        RoleStep.None => Task.CompletedTask,
        RoleStep.Promote => PromoteAsync(stop),
        RoleStep.StartManager => manager.ResumeAsync(stop),
        RoleStep.Demote => DemoteAsync(stop),
        RoleStep.RenewCertificate => renewal.RenewAsync(stop),
        _ => throw new UnreachableException(),
    };

    private RoleChangeState ReadState() => new()
    {
        Identity = identity.Current.Worker ? NodeRole.Worker : NodeRole.Manager,
        Certificate = renewal.Role,
        ManagerRuns = manager.Host is not null,
        Locked = manager.Locked,
        Damaged = manager.IsDamaged,
        Suspended = manager.Outage is not null,
        HasJournal = files.HasJournal,
    };

    /// <remarks>
    /// In this order: certificate as a manager; identity with a new member number; journal. The manager then asks the leader to admit it,
    /// at every start until it votes.
    /// </remarks>
    private async Task PromoteAsync(CancellationToken stop)
    {
        log.RoleChanges(identity.Current.NodeId.Value, "manager");
        await renewal.RenewAsync(stop); // even if the certificate is a manager's: one from an earlier time as a manager is no longer valid
        if (renewal.Role != NodeRole.Manager)
            return; // demoted again since; the session will report that, too
        files.DropJournal(); // left from an earlier time as a manager
        identity.Change(identity.Current with { Worker = false, Joined = true, Member = NodeFiles.DrawNumber() });
        await manager.ResumeAsync(stop);
    }

    /// <remarks>
    /// In this order: identity; manager; journal; certificate as a worker. The other managers have already removed this one from Raft.
    /// </remarks>
    private async Task DemoteAsync(CancellationToken stop)
    {
        log.RoleChanges(identity.Current.NodeId.Value, "worker");

        identity.Change(identity.Current with { Worker = true, Joined = true, Member = null });
        await manager.StopAsync();
        files.DropJournal();
        await renewal.RenewAsync(stop);
    }
}
