using Microsoft.AspNetCore.Http;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.Users.Api;
using Orchestrator.Shared.Http;
using Orchestrator.Tests.Unit.Shared.Http;
using static Orchestrator.Tests.Unit.Manager.Users.UserScene;

namespace Orchestrator.Tests.Unit.Manager.Users;

/// <summary>The rights for the three ways into a service: an exec, a one-off command and a forwarded port.</summary>
public sealed class ServiceEntryTests
{
    private const string Backups = "'Mounts':[{'Type':'volume','Source':'shop_data','Target':'/data','VolumeOptions':{'Labels':"
        + "{'orch.backup.to':'/backups/shop','orch.backup.password':'bank_key'}}}]";

    [Fact]
    public async Task A_deployer_enters_its_database_with_backups_but_gets_neither_their_secret_nor_their_settings()
    {
        var scene = await DeployAsync(Backups);

        Assert.StartsWith("shop_web.1.", FindContainer(scene, "shop_web.1"), StringComparison.Ordinal);
        Assert.Equal(200, (await CallAsync(scene, "/forward/shop_web?port=5432")).Status);
        var order = await CallAsync(scene, "/command/shop_web");
        Assert.Equal(200, order.Status);
        Assert.DoesNotContain("c2VjcmV0", order.Text, StringComparison.Ordinal);
        Assert.Equal(("user:ci", "run-command", "shop_web"), scene.State.Audit.Records.Select(r => (r.By, r.Action, r.Name)).Last());
        Assert.Equal(("shop", "sh"), scene.State.Audit.Records.Select(r => (r.Stack, r.Command)).Last());
        await scene.RefusedAsync(
            "PUT", "/orch/stacks/shop", Stack(Service(Backups.Replace("/backups/shop", "/etc", StringComparison.Ordinal))), "backups");
    }

    [Theory]
    [InlineData("'Mounts':[{'Type':'bind','Source':'/srv','Target':'/srv'}]", "shop_web", 403)]
    [InlineData(Backups + ",'Secrets':[{'SecretName':'bank_key','File':{'Name':'key'}}]", "shop_web", 403)]
    [InlineData("", "bank_db", 404)]
    public async Task A_deployer_enters_no_service_with_more_rights_or_of_another_stack(string container, string service, int status)
    {
        var scene = await DeployAsync(container);

        Assert.Equal(status, Assert.Throws<ApiException>(() => FindContainer(scene, $"{service}.1")).Status);
        Assert.Equal(status, (await CallAsync(scene, $"/forward/{service}?port=5432")).Status);
        Assert.Equal(status, (await CallAsync(scene, $"/command/{service}")).Status);
        Assert.Empty(scene.State.OneOffPermits);
    }

    [Theory]
    [InlineData("", "shop_web", "shop-web-1", null)]
    [InlineData("'Mounts':[{'Type':'bind','Source':'/srv','Target':'/srv'}]", "shop_web", "shop-web-1", 403)]
    [InlineData("", "bank_db", "bank-db-1", 404)]
    public async Task The_names_of_Compose_give_a_deployer_no_further_container(string container, string name, string numbered, int? status)
    {
        var scene = await DeployAsync(container);
        var cluster = new Scene(scene.State);
        cluster.Update(scene.State.ServiceIndex.Named(name)!.Id, spec => spec with
        {
            Labels = new Dictionary<string, string>(spec.Labels) { ["orch.dialect"] = "compose", ["orch.container_name"] = "mine" },
        });

        Assert.All(["mine", numbered], (string alias) =>
        {
            Assert.Equal(name, TaskContainers.TryFind(cluster.State, alias, TaskNaming.Any)?.ServiceName);
            var refusal = Record.Exception(
                () => UserAccess.FindContainer(cluster.State, scene.User("ci").Spec, alias, TaskNaming.Any, enters: true));
            Assert.Equal(status, ((ApiException?)refusal)?.Status);
        });
    }

    [Theory]
    [InlineData("shop_my.api")]
    [InlineData("shop_busybox1.24")]
    public async Task The_tasks_of_a_service_with_a_dot_are_found_by_their_names(string name)
    {
        var scene = await CreateAsync();
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", Stack(Service().Replace("shop_web", name, StringComparison.Ordinal)));
        scene.Run();

        var full = FindContainer(scene, $"{name}.1");
        Assert.StartsWith($"{name}.1.", full, StringComparison.Ordinal);
        Assert.Equal(full, FindContainer(scene, full));
        Assert.Equal(200, (await CallAsync(scene, $"/command/{name}")).Status);
    }

    [Theory]
    [InlineData("a..b")]
    [InlineData("a.")]
    [InlineData(".a")]
    [InlineData("a-.b")]
    [InlineData("Tasks.web")]
    public async Task A_name_that_DNS_could_not_resolve_to_the_service_is_refused(string name)
    {
        var body = Service().Replace("shop_web", name, StringComparison.Ordinal);
        Assert.Equal(400, (await (await CreateAsync()).SendAsync(null, "POST", "/services/create", body)).Status);
    }

    private static string FindContainer(UserScene scene, string name) =>
        UserAccess.FindContainer(scene.State, scene.User("ci").Spec, name, TaskNaming.Any, enters: true);

    private static async Task<UserScene> DeployAsync(string container)
    {
        var scene = await CreateAsync();
        await scene.AdminAsync("PUT", "/orch/stacks/shop", Stack(Service(container)));
        scene.Run();
        return scene;
    }

    private static Task<ApiCall> CallAsync(UserScene scene, string path)
    {
        var (router, entry, http) = (ApiCall.Router(), new ServiceEntry(scene.Node, TimeProvider.System), new DefaultHttpContext());
        router.Map("POST", "/command/{id}", Permission.Exec, async r => await r.ReplyAsync(await entry.PermitCommandAsync(r)));
        router.Map("POST", "/forward/{id}", Permission.Exec, async r => await r.ReplyAsync((await entry.FindServingAsync(r, false))[0]));
        http.Features.Set(UserAccess.Describe(scene.User("ci"), () => scene.State));
        return ApiCall.SendAsync(router, http, "POST", path, """{"Command":["sh"]}""");
    }
}
