using Orchestrator.Manager.State;
using Orchestrator.Tests.Unit.Manager.Users;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

public sealed class StackRemovalTests
{
    private const string Secret = "'Secrets':[{'SecretName':'shop_key','File':{'Name':'key'}}]";
    private const string Network = "'Networks':[{'Target':'shop_net'}]";

    private const string Backup = "'Mounts':[{'Type':'volume','Source':'{{.Service.Name}}_data','Target':'/data',"
        + "'VolumeOptions':{'Labels':{'orch.backup.to':'/backups','orch.backup.password':'shop_key'}}}]";

    [Theory]
    [InlineData(Secret, "", "is in use by the following service: other")]
    [InlineData("", Network, "network shop_net is in use by service other")]
    [InlineData(Backup, "", "is in use by the backups of volume")]
    public async Task A_stack_stays_complete_while_another_service_needs_one_of_its_objects(string container, string task, string reason)
    {
        var scene = await DeployAsync();
        var other = UserScene.Service(container, task).Replace("shop_web", "other", StringComparison.Ordinal);
        await scene.AdminAsync("POST", "/services/create", other.Replace(UserScene.Shop, "", StringComparison.Ordinal));

        var before = StateSnapshot.Digest(scene.State with { Index = 0 });
        Assert.Contains(reason, (await scene.SendAsync(null, "DELETE", "/orch/stacks/shop")).Text, StringComparison.Ordinal);
        Assert.Equal(before, StateSnapshot.Digest(scene.State with { Index = 0 }));
    }

    [Fact]
    public async Task One_entry_removes_a_stack()
    {
        var scene = await DeployAsync();
        var before = scene.State.Index;

        var reply = await scene.AdminAsync("DELETE", "/orch/stacks/shop");

        Assert.Equal(
            ["shop_web", "shop_key", "shop_conf", "shop_net"],
            reply.Json.GetProperty("Changes").EnumerateArray().Select(change => change.GetProperty("Name").GetString()));
        Assert.Equal(before + 1, scene.State.Index);
        Assert.False(scene.State.StackHistories.ContainsKey("shop"));
        Assert.Equal(404, (await scene.SendAsync(null, "DELETE", "/orch/stacks/shop")).Status);
    }

    private static async Task<UserScene> DeployAsync()
    {
        var scene = await UserScene.CreateAsync();
        await scene.AdminAsync("PUT", "/orch/stacks/shop", $$$"""
            {'Networks':[{'Name':'shop_net','Labels':{ {{{UserScene.Shop}}} }}],
             'Secrets':[{'Name':'shop_key','Data':'YQ==','Labels':{ {{{UserScene.Shop}}} }}],
             'Configs':[{'Name':'shop_conf','Data':'YQ==','Labels':{ {{{UserScene.Shop}}} }}],
             'Services':[{{{UserScene.Service($"{Secret},{Backup}", Network)}}}]}
            """);
        return scene;
    }
}
