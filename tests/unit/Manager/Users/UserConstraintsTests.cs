using Orchestrator.Manager.Api;
using Orchestrator.Manager.Users.Api;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Users;
using static Orchestrator.Tests.Unit.Manager.Users.UserScene;

namespace Orchestrator.Tests.Unit.Manager.Users;

public sealed class UserConstraintsTests
{
    private const string Pool = "node.labels.pool==apps";

    [Fact]
    public async Task Every_spec_of_a_deployer_gets_its_constraints_once()
    {
        var scene = await CreateConfinedAsync();
        await scene.SucceedAsync("ci", "POST", "/services/create", Service());
        Assert.Equal([Pool], Constraints(scene));
        await scene.SucceedAsync("ci", "POST", $"/services/shop_web/update?version={scene.State.Index}", Placed("node.role==manager"));
        Assert.Equal(["node.role==manager", Pool], Constraints(scene));
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", Stack(Placed("node.labels.pool == apps")));
        Assert.Equal(["node.labels.pool == apps"], Constraints(scene));
    }

    [Fact]
    public async Task A_deployer_s_rollback_adds_them_to_a_version_without_them_which_it_does_not_enter()
    {
        var scene = await CreateConfinedAsync();
        await scene.AdminAsync("PUT", "/orch/stacks/shop", Stack(Service()));
        Assert.False(ServicePolicy.MayEnter(new(scene.State, scene.User("ci").Spec), scene.State.ServiceIndex.Named("shop_web")!));
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", Stack(Service(image: "web:2")));
        await scene.SucceedAsync("ci", "POST", "/orch/stacks/shop/rollback");
        Assert.Equal([Pool], Constraints(scene));
    }

    [Fact]
    public async Task A_deployer_builds_for_an_admins_service_without_them_and_enters_its_tasks_on_its_own_nodes()
    {
        var scene = await CreateConfinedAsync();
        await scene.AdminAsync("PUT", "/orch/stacks/shop", Stack(Service(image: $"shop_web:1@{Digest}")));
        scene.Run();
        var user = scene.User("ci").Spec;
        var node = scene.State.Tasks.OfService(scene.State.ServiceIndex.Named("shop_web")!.Id).Single().NodeId;

        Assert.Null(ImagePolicy.RefuseName(new(scene.State, user), "shop_web:2"));
        Assert.StartsWith("shop_web.1.", Enter(user with { Constraints = [$"node.id=={node.Value}"] }), StringComparison.Ordinal);
        Assert.Equal(403, Assert.Throws<ApiException>(() => Enter(user)).Status);

        string Enter(UserSpec one) => UserAccess.FindContainer(scene.State, one, "shop_web.1", TaskNaming.Any, enters: true);
    }

    [Theory]
    [InlineData("apps", true)]
    [InlineData("control", false)]
    public async Task A_deployer_builds_only_on_a_manager_that_meets_them(string pool, bool isAllowed)
    {
        var scene = await CreateConfinedAsync();
        var node = scene.State.Nodes.Values.First();
        node = node with { Spec = node.Spec with { Labels = new Dictionary<string, string>(StringComparer.Ordinal) { ["pool"] = pool } } };
        Assert.Equal(isAllowed, UserConstraints.RefuseBuild(scene.User("ci").Spec, node, [node]) is null);
        var manager = node with { Status = new() { State = NodeState.Ready }, ManagerStatus = new() { Addr = "10.0.0.1:2377" } };
        var advice = UserConstraints.RefuseBuild(scene.User("ci").Spec, null, [manager]);
        Assert.Contains(isAllowed ? "ORCH_HOST=tcp://10.0.0.1:2378" : "no manager that is up does", advice, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", 204, Pool)]
    [InlineData(",'Constraints':[]", 204, null)]
    [InlineData(",'Constraints':['pool']", 400, Pool)]
    public async Task Only_a_client_that_knows_them_removes_them(string member, int status, string? kept)
    {
        var scene = await CreateConfinedAsync();
        Assert.Equal((status, kept), ((await UpdateAsync(scene, member)).Status, scene.User("ci").Spec.Constraints?.Single()));
    }

    private static async Task<UserScene> CreateConfinedAsync()
    {
        var scene = await CreateAsync();
        Assert.Equal(204, (await UpdateAsync(scene, $",'Constraints':['{Pool}']")).Status);
        return scene;
    }

    private static Task<Shared.Http.ApiCall> UpdateAsync(UserScene scene, string member) => scene.SendAsync(
        null, "POST", $"/orch/users/ci/update?version={scene.User("ci").Version.Index}",
            $"{{'Name':'ci','Role':'deployer','Stacks':['shop']{member}}}");

    private static string Placed(string constraint) => Service(task: $"'Placement':{{'Constraints':['{constraint}']}}");

    private static IReadOnlyList<string> Constraints(UserScene scene) => scene.Spec("shop_web").TaskTemplate.Placement!.Constraints;
}
