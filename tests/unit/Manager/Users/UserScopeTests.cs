using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Tests.Unit.Manager.Backups;
using static Orchestrator.Tests.Unit.Manager.Users.UserScene;

namespace Orchestrator.Tests.Unit.Manager.Users;

public sealed class UserScopeTests
{
    private const string HostBind = "'Mounts':[{'Type':'bind','Source':'/srv','Target':'/srv'}]";

    [Fact]
    public async Task A_deployer_may_change_its_own_volumes_but_none_that_it_views_or_mounts()
    {
        var scope = await ReadAsync(await VolumeBackupScene.CreateAsync("volume:prod_data", "view:prod"));

        Assert.Equal(["shop"], scope.Stacks);
        Assert.Contains("shop_data", scope.Volumes);
        Assert.DoesNotContain("prod_data", scope.Volumes);
    }

    [Theory]
    [InlineData("", "subnets", false)]
    [InlineData(HostBind, "subnets", true)]
    [InlineData(HostBind, "bind:/srv", false)]
    public async Task A_service_is_restricted_if_the_cluster_refuses_its_update(string container, string grant, bool isRestricted)
    {
        var scene = await CreateAsync(grant);
        await scene.AdminAsync("PUT", "/orch/stacks/shop", Stack(Service(container)));
        var service = scene.State.ServiceIndex.Named("shop_web")!;

        Assert.Equal(isRestricted ? [service.Id.Value] : [], (await ReadAsync(scene)).RestrictedServices);

        var path = $"/services/shop_web/update?version={service.Version.Index}";
        Assert.Equal(isRestricted ? 403 : 200, (await scene.SendAsync("ci", "POST", path, Service(container, image: "web:2"))).Status);
    }

    private static async Task<UserScope> ReadAsync(UserScene scene) =>
        ModelJson.Read<UserScope>((await scene.SucceedAsync("ci", "GET", "/orch/whoami/scope")).Bytes);
}
