using System.Security.Cryptography;
using Orchestrator.Daemon.Identity;
using Orchestrator.Daemon.Takeover;
using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Security;

namespace Orchestrator.Tests.Unit.Daemon.Membership;

public sealed class StateCopiesTests
{
    private static readonly DateTimeOffset Now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public async Task With_auto_lock_only_the_unlock_key_opens_a_workers_copy()
    {
        var (key, stop) = (RandomNumberGenerator.GetBytes(32), TestContext.Current.CancellationToken);
        var first = new Node { Id = new("first"), Spec = new() { Role = NodeRole.Manager } };
        var security = BootstrapCertificate.NewSecurity(Now) with { UnlockKey = key };
        var init = new InitSwarm(new() { Id = "swarm" }, first) { At = Now, Security = security };
        var copy = StateCopies.Make(CommandApplier.Run(ClusterState.Empty, 1, init).State, first.Id, Now);

        Assert.Equal("swarm", (await StateCopies.OpenAsync(copy, UnlockKeyText.Write(key), stop)).Swarm!.Id);
        foreach (var wrong in (string?[])[null, "no key", UnlockKeyText.Write(new byte[32])])
            await Assert.ThrowsAsync<BackupException>(() => StateCopies.OpenAsync(copy, wrong, stop));
        await Assert.ThrowsAsync<BackupException>(() => StateCopies.OpenAsync(copy with { IsLocked = false }, null, stop));
    }
}
