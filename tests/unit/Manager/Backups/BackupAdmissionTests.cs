using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Security;
using Orchestrator.Tests.Unit.Manager.Users;
using static Orchestrator.Tests.Unit.Manager.Backups.VolumeBackupScene;

namespace Orchestrator.Tests.Unit.Manager.Backups;

/// <summary>The cluster has a worker, and two stacks whose volumes have backups.</summary>
public sealed class BackupAdmissionTests
{
    private const string Refusal = "cannot share their password with";
    private const string WithKey =
        $"{{'Secrets':[{{'Name':'shop_key','Data':'bG9uZyBwYXNzd29yZA==','Labels':{{{UserScene.Shop}}}}}],'Prune':true}}";

    [Fact]
    public async Task The_swarm_cannot_take_the_password_of_a_volume() =>
        Assert.Contains(
            $"{Refusal} the backups of volume prod_data", SetPassword(await CreateAsync(), "prod-password"), StringComparison.Ordinal);

    [Theory]
    [InlineData("swarm")]
    [InlineData("copy")]
    public async Task No_volume_and_no_service_gets_the_swarms_password_under_any_name(string secret)
    {
        var scene = await WithSwarmBackupsAsync();
        await scene.AdminAsync("POST", "/secrets/create", $"{{'Name':'copy','Data':'{Base64("\ufeffpassword of the swarm\r\n")}'}}");
        var mounting = UserScene.Stack(UserScene.Service($"'Secrets':[{{'SecretName':'{secret}','File':{{'Name':'key'}}}}]"));
        foreach (var stack in new[] { Stack("shop", secret), mounting })
            Assert.Contains(Refusal, (await scene.SendAsync(null, "PUT", "/orch/stacks/shop", stack)).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cluster_that_shares_the_password_since_the_last_release_goes_on_deploying_until_the_swarm_has_its_own()
    {
        var scene = await WithSwarmBackupsAsync();
        scene.Do(Update(scene, "shop-password"));
        Assert.StartsWith("the backups of volume shop_data", SwarmPassword.FindSharer(scene.State), StringComparison.Ordinal);
        await scene.AdminAsync("PUT", "/orch/stacks/prod", Stack("prod", "shop-password"));

        Assert.Null(SetPassword(scene, "swarm"));
        Assert.Null(SwarmPassword.FindSharer(scene.State));
    }

    [Theory]
    [InlineData("the swarm")]
    [InlineData("another stack's volume")]
    [InlineData("a restore")]
    public async Task No_path_of_removal_takes_a_secret_that_a_backup_needs(string user)
    {
        var scene = await CreateAsync();
        await scene.AdminAsync("PUT", "/orch/stacks/shop", Stack("shop", "shop-password"));
        await scene.AdminAsync("PUT", "/orch/stacks/shop", WithKey);
        if (user == "the swarm")
            Assert.Null(SetPassword(scene, "shop_key"));
        else if (user == "a restore")
            await scene.AdminAsync("POST", "/orch/volumes/prod_data/restore", "{'From':{'To':'/other','Password':'shop_key'}}");
        else
            await scene.AdminAsync("PUT", "/orch/stacks/prod", Stack("prod", "shop_key"));

        Assert.Contains("is in use by", (await scene.SendAsync(null, "DELETE", "/secrets/shop_key")).Text, StringComparison.Ordinal);
        Assert.Contains("is in use by", (await scene.SendAsync(null, "DELETE", "/orch/stacks/shop")).Text, StringComparison.Ordinal);
        await scene.AdminAsync("POST", "/orch/stacks/shop/rollback");
        await scene.AdminAsync("PUT", "/orch/stacks/shop", Stack("shop", "shop-password")[..^1] + ",'Prune':true}");
        Assert.NotNull(scene.State.SecretData("shop_key"));
    }

    [Fact]
    public async Task A_new_node_or_repository_outdates_the_swarms_snapshot_and_a_restart_of_tasks_does_not()
    {
        var scene = await WithSwarmBackupsAsync();
        List<string> seen = [SwarmBackupPlan.Fingerprint(scene.State)];
        await scene.AdminAsync("PUT", "/orch/stacks/prod", Stack("prod", "prod-password")
            .Replace("db:1", "db:2", StringComparison.Ordinal));
        scene.Converge();
        Assert.Equal(seen[0], SwarmBackupPlan.Fingerprint(scene.State));

        scene.Do(new JoinNode(Scene.NodeOf(2)) { At = scene.Scene.Now });
        seen.Add(SwarmBackupPlan.Fingerprint(scene.State));
        await scene.AdminAsync("PUT", "/orch/stacks/prod", Stack("prod", "shop-password"));
        scene.Converge();
        Assert.Distinct([.. seen, SwarmBackupPlan.Fingerprint(scene.State)]);
    }

    [Fact]
    public async Task A_removed_user_outdates_the_swarms_snapshot_at_once_and_a_users_call_does_not()
    {
        var scene = await WithSwarmBackupsAsync();
        var keys = ClusterSecurity.Begin(CertificateAuthority.Create(DateTimeOffset.UnixEpoch), new byte[64]);
        var before = SwarmBackupPlan.KeyDigest(scene.State with { Security = keys });
        await scene.SucceedAsync("eve", "GET", "/services");
        Assert.Equal(before, SwarmBackupPlan.KeyDigest(scene.State with { Security = keys }));

        await scene.AdminAsync("DELETE", "/orch/users/eve");

        Assert.NotEqual(before, SwarmBackupPlan.KeyDigest(scene.State with { Security = keys }));
    }

    [Fact]
    public async Task A_restored_swarm_begins_a_history_that_counts_as_the_latest()
    {
        var scene = await WithSwarmBackupsAsync();
        var manager = Scene.NodeOf(2, NodeRole.Manager) with { ManagerStatus = new() { Addr = "192.0.2.2:2377", Member = 2 } };
        var history = SwarmBackupPlan.History(RestorePlan.Make(scene.State, manager, scene.Scene.Now).Swarm!);
        Assert.NotEqual(SwarmBackupPlan.History(scene.State.Swarm!).Id, history.Id);
        Assert.False(history.BeganEmpty);
    }

    [Fact]
    public async Task A_repository_with_snapshots_of_one_volume_is_not_new_for_another_one()
    {
        var scene = await CreateAsync();
        Assert.False(BackupSources.WasUsed(scene.State, "/backups/shop", new("node-1")));
        var volume = scene.Volume("shop_data");
        scene.Scene.Report(volume, volume.Status with { Backup = new() { Snapshot = "aaaaaaaa" } });
        Assert.True(BackupSources.WasUsed(scene.State, "/backups/shop", new("node-1")));
        Assert.False(BackupSources.WasUsed(scene.State, "/backups/shop", new("node-2")));
    }

    private static async Task<UserScene> WithSwarmBackupsAsync()
    {
        var scene = await CreateAsync();
        await scene.AdminAsync("POST", "/secrets/create", $"{{'Name':'swarm','Data':'{Base64("password of the swarm")}'}}");
        Assert.Null(SetPassword(scene, "swarm"));
        return scene;
    }

    private static string? SetPassword(UserScene scene, string secret) => scene.Propose(Update(scene, secret)).Refusal?.Message;

    private static UpdateSwarm Update(UserScene scene, string secret) => new(
        scene.State.Swarm!.Version.Index, new SwarmSpec { Backup = new() { To = "/backups/swarm", Password = secret } }) { At =
            scene.Scene.Now };
}
