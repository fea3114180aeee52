using System.Text;
using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Security;

namespace Orchestrator.Tests.Unit.Manager.Backups;

/// <summary>A swarm of three managers and a worker, with a service that has a secret.</summary>
internal static class BackupScene
{
    internal const string Words = "correct horse";

    internal static BackupSecret Passphrase { get; } = new(Words, null);

    internal static Scene Make()
    {
        var scene = new Scene();
        scene.Do(new SetSecurity(0, ClusterSecurity.Begin(CertificateAuthority.Create(Scene.Start), new byte[34])) { At = scene.Now });
        scene.Do(new SetManager(new("node-1"), "192.0.2.1:2377", 11) { At = scene.Now });
        foreach (var i in new[] { 2, 3 })
            scene.Do(
                new JoinNode(
                    Scene.NodeOf(i, NodeRole.Manager) with { ManagerStatus = new() { Addr = $"192.0.2.{i}:2377", Member = (ulong)i } })
                {
                    At = scene.Now,
                });
        scene.Do(new JoinNode(Scene.NodeOf(4)) { At = scene.Now });
        scene.Do(new CreateSecret("s1", new() { Name = "password", Data = Encoding.UTF8.GetBytes("very secret") }) { At = scene.Now });
        scene.Do(new CreateConfig("c1", new() { Name = "settings", Data = Encoding.UTF8.GetBytes("color=blue") }) { At = scene.Now });
        scene.Network("inner");
        scene.Create(Scene.Spec("web", 4));
        scene.Settle();
        scene.Obey();
        scene.Settle();
        return scene;
    }

    internal static byte[] Write(ClusterState state, BackupSecret? secret = null) =>
        BackupFile.Write(state, "host-1", secret ?? Passphrase, Scene.Start);

    internal static async Task<string> RefusalAsync(byte[] file, BackupSecret? secret = null) =>
        (await Assert.ThrowsAsync<BackupException>(
            () => BackupFile.ReadAsync(file, secret ?? Passphrase, TestContext.Current.CancellationToken))).Message;
}
