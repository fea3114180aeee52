using System.Text;
using Microsoft.AspNetCore.Http;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Users.Api;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Tests.Unit.Compatibility;
using Orchestrator.Tests.Unit.Manager.Deploys;
using Orchestrator.Tests.Unit.Manager.Users;
using Orchestrator.Tests.Unit.Shared.Http;

namespace Orchestrator.Tests.Unit.Across;

/// <summary>
/// The deployers <c>dev</c> and <c>plain</c> have the stack <c>stage</c>, and <c>dev</c> may view <c>shop</c>. The list of routes comes
/// from the code.
/// </summary>
public sealed class ViewGrantTests
{
    private const string Password = "correct-horse-1";
    private const string Stage = "'com.docker.stack.namespace':'stage'";

    private const string ShopFile = """
        services:
          web:
            image: "web:1"
            command: [serve, --requirepass, "${PASSWORD}"]
            environment: {PLAIN: hunter2}
            configs: [conf]
            secrets: [key]
            volumes: ["data:/data"]
            x-orch: {routes: [{host: shop.example, port: 80}]}
        configs: {conf: {content: hunter2}}
        secrets: {key: {file: key}}
        volumes: {data: {x-orch: {copies: 1}}}
        """;

    private readonly InputScene scene = new();

    private UserScene Users => scene.Files.Users;

    [Theory]
    [InlineData("view:shop")]
    [InlineData("view:sh*")]
    [InlineData("view:*")]
    public async Task Each_route_shows_an_object_of_the_stack_as_to_a_viewer(string grant)
    {
        await DeployAsync(grant);
        var compared = new HashSet<string>(StringComparer.Ordinal);

        foreach (var (route, path) in ListCalls("shop").Where(call => HasSubject(call.Route)))
        {
            if (await SendAsync("eve", "GET", path) is not { Status: 200 } ofViewer)
                continue;
            Assert.Equal((path, ofViewer.Text), (path, (await SendAsync("dev", "GET", path)).Text));
            compared.Add(string.Join('/', route.Template));
        }

        Assert.All(
            ["services/{id}/logs", "configs/{id}", "orch/stacks/{name}/env", "orch/volumes/{name}"],
            one => Assert.Contains(one, compared));
    }

    [Theory]
    [InlineData("/services")]
    [InlineData("/tasks")]
    [InlineData("/configs")]
    [InlineData("/secrets")]
    [InlineData("/networks")]
    [InlineData("/orch/routes")]
    [InlineData("/orch/volumes")]
    public async Task A_list_has_the_own_objects_as_without_the_grant_and_the_viewed_ones_as_for_a_viewer(string path)
    {
        await DeployAsync("view:shop");

        var (own, ofViewer) = (await ListAsync("plain"), await ListAsync("eve"));

        var viewed = ofViewer.FindAll(item => item.Contains("shop_", StringComparison.Ordinal));
        Assert.NotEmpty(viewed);
        Assert.Equal(own.Concat(viewed).Order(), (await ListAsync("dev")).Order());

        async Task<List<string>> ListAsync(string user) =>
            [.. (await SendAsync(user, "GET", $"{path}?status=1")).Json.EnumerateArray().Select(item => item.GetRawText())];
    }

    [Fact]
    public async Task No_route_reveals_a_value_of_the_stack_or_another_stack_and_none_changes_anything()
    {
        await DeployAsync("view:shop", ownText: "guess");
        await Users.AdminAsync("GET", "/orch/routes/ca"); // the first call of any user makes the CA
        var (before, text) = (StateSnapshot.Digest(Users.State with { Index = 0 }), new StringBuilder());

        foreach (var (route, path) in ListCalls("shop").Where(call => call.Route.Template is not ["orch", "watch"]))
        {
            var call = await SendAsync("dev", route.Method, path, "{}");
            text.AppendLine(call.Text);
            var isForOwners = route.Permission is not (Permission.Basic or Permission.ReadStack) && HasSubject(route);
            Assert.False(isForOwners && call.Status < 400, $"{route.Method} {path}");
            Assert.True(before == StateSnapshot.Digest(Users.State with { Index = 0 }), $"{route.Method} {path}: {call.Text}");
        }

        Assert.Contains("PLAIN=(hidden)", text.ToString(), StringComparison.Ordinal);
        Assert.DoesNotMatch($"{Password}|hunter2|aHVudGVyM|bank", text.ToString());
    }

    /// <summary>The own stack has the viewed stack's password, so a mask on it would confirm a guess.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Each_route_shows_an_own_object_as_without_the_grant(bool isReadOnly)
    {
        await DeployAsync("view:*");
        var text = new StringBuilder();

        foreach (var (_, path) in ListCalls("stage").Where(call => call.Route.Method == "GET" && HasSubject(call.Route)))
        {
            if (await SendAsync("plain", "GET", path, isReadOnly: isReadOnly) is not { Status: 200 } expected)
                continue;
            Assert.Equal((path, expected.Text), (path, (await SendAsync("dev", "GET", path, isReadOnly: isReadOnly)).Text));
            text.AppendLine(expected.Text);
        }

        Assert.Contains($"started with {Password}", text.ToString(), StringComparison.Ordinal);
        Assert.Equal(!isReadOnly, text.ToString().Contains("OWN=own-value", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_watch_redacts_only_the_viewed_stack()
    {
        await DeployAsync("view:shop", ownText: "guess");
        using var stop = new CancellationTokenSource();
        var http = new DefaultHttpContext { RequestAborted = stop.Token };
        http.Features.Set(Describe("dev"));

        // Nothing waits before the first line.
        var watching = ApiCall.SendAsync(Users.Node.Router(), http, "GET", "/orch/watch?services={}&tasks={}&problems=1", null);
        await stop.CancelAsync();

        var text = (await watching).Text;
        Assert.All(["OWN=own-value", "PLAIN=(hidden)", "${PASSWORD}"], part => Assert.Contains(part, text, StringComparison.Ordinal));
        Assert.DoesNotMatch($"{Password}|hunter2|bank", text);
    }

    [Theory]
    [InlineData("DELETE", "/orch/stacks/shop")]
    [InlineData("POST", "/orch/stacks/shop/preview")]
    [InlineData("POST", "/orch/stacks/shop/env")]
    [InlineData("DELETE", "/services/shop_web")]
    [InlineData("POST", "/orch/services/shop_web/rollback/preview")]
    [InlineData("DELETE", "/secrets/shop_key")]
    [InlineData("DELETE", "/configs/shop_conf")]
    [InlineData("DELETE", "/networks/shop_default")]
    [InlineData("POST", "/orch/volumes/shop_data/restore/preview")]
    public async Task A_refusal_says_that_the_user_may_only_view_the_stack(string method, string path)
    {
        await DeployAsync("view:shop");

        var call = await SendAsync("dev", method, path, "{}");

        Assert.Equal((403, "user dev may only view stack shop"), (call.Status, FileScene.MessageOf(call)));
        Assert.Equal(404, (await SendAsync("dev", "DELETE", "/services/bank_db")).Status);
    }

    [Theory]
    [InlineData(",'Secrets':[{'SecretName':'shop_key','File':{'Name':'key'}}]", "", "secret:shop_key")]
    [InlineData(",'Configs':[{'ConfigName':'shop_conf','File':{'Name':'/conf'}}]", "", "config:shop_conf")]
    [InlineData(",'Mounts':[{'Type':'volume','Source':'shop_data','Target':'/data'}]", "", "volume:shop_data")]
    [InlineData("", ",'Networks':[{'Target':'shop_default'}]", "network:shop_default")]
    public async Task An_own_service_cannot_use_the_objects_of_the_stack(string container, string task, string grant)
    {
        await DeployAsync("view:shop");
        var service = $"{{'Name':'stage_x','Labels':{{{Stage}}},'TaskTemplate':{{'ContainerSpec':{{'Image':'web:1'{container}}}{task}}}}}";

        var call = await Users.SendAsync("dev", "PUT", "/orch/stacks/stage", UserScene.Stack(service));

        Assert.Equal(403, call.Status);
        Assert.Contains(grant, call.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Permission.ReadStack, "shop_web.1", true)]
    [InlineData(Permission.ReadStack, "stage_web.1", false)]
    [InlineData(Permission.ReadStack, "bank_db.1", false)]
    [InlineData(Permission.Exec, "shop_web.1", false)]
    public async Task Only_a_route_that_reads_finds_a_viewed_container(Permission permission, string container, bool isFound)
    {
        await DeployAsync("view:shop");
        var user = Describe("dev");
        user.Admit(new("GET", ["containers"], permission, _ => Task.CompletedTask));

        Assert.Equal(isFound, UserAccess.FindViewedContainer(Users.State, user, container, TaskNaming.Any) is not null);
        Assert.Equal(permission == Permission.ReadStack, user.IsRedacted);
    }

    [Theory]
    [InlineData("view")]
    [InlineData("view:")]
    [InlineData("view:shop,blog")]
    [InlineData("view:*shop")]
    public void A_grant_without_the_name_of_one_stack_is_refused(string grant) =>
        Assert.Contains("view:STACK", UserGrants.Check(grant), StringComparison.Ordinal);

    private static bool HasSubject(ApiRoute route) => Array.Exists(route.Template, part => part[0] == '{');

    private async Task DeployAsync(string grant, string ownText = Password)
    {
        Users.Add(new() { Name = "eve", Role = UserRole.Viewer });
        Users.Add(new() { Name = "plain", Role = UserRole.Deployer, Stacks = ["stage"] });
        Users.Add(new() { Name = "dev", Role = UserRole.Deployer, Stacks = ["stage"], Grants = [grant] });
        await scene.StoreAsync($"PASSWORD={Password}");
        await scene.DeployAsync(ShopFile, "compose.yml");
        await Users.AdminAsync("POST", "/orch/stacks/stage/env", "{'Set':['OWN=own-value']}");
        await Users.AdminAsync("PUT", "/orch/stacks/stage", $$$"""
            {'Configs':[{'Name':'stage_conf','Data':'b3du','Labels':{ {{{Stage}}} }}],
             'Services':[{'Name':'stage_web','Labels':{ {{{Stage}}},'orch.routes':'stage.example','orch.routes.port':'80'},
               'TaskTemplate':{'ContainerSpec':{'Image':'web:1','Env':['OWN=own-value'],'Args':['{{{ownText}}}']} } }]}
            """);
        await Users.AdminAsync("PUT", "/orch/stacks/bank", $$$"""
            {'Services':[{'Name':'bank_db','Labels':{ {{{UserScene.Bank}}} },'TaskTemplate':{'ContainerSpec':{'Image':'web:1'} } }]}
            """);
        Users.Run();
        foreach (var task in Users.Scene.Tasks)
        {
            var line = Encoding.UTF8.GetBytes($"started with {(task.ServiceName == "shop_web" ? Password : ownText)}\n");
            Users.Node.Logs[task.Id] = [new LogRecord { Time = Users.Scene.Now, Stream = "stdout", Line = line }];
        }
    }

    /// <summary>Every route that admits deployers, with each name of the stack.</summary>
    private IEnumerable<(ApiRoute Route, string Path)> ListCalls(string stack)
    {
        var task = Users.Scene.Tasks.First(one => one.ServiceName == $"{stack}_web").Id.Value;
        string[] names = [stack, task, .. ((string[])["web", "conf", "key", "data", "default"]).Select(name => $"{stack}_{name}")];
        return
            from route in RouteList.All()
            where ApiUser.Has(UserRole.Deployer, route.Permission)
            from name in HasSubject(route) && route.Template is not [_, "stacks", ..] ? names : [stack]
            let path = string.Concat(route.Template.Select(part => part[0] == '{' ? $"/{name}" : $"/{part}"))
            select (route, $"{path}?status=1&stdout=1&version=1&all=1&to=1");
    }

    private ApiUser Describe(string user) => UserAccess.Describe(Users.User(user), () => Users.State);

    private Task<ApiCall> SendAsync(string user, string method, string path, string? body = null, bool isReadOnly = false)
    {
        var http = new DefaultHttpContext();
        http.Features.Set(Describe(user));
        if (isReadOnly)
            http.Request.Headers[ApiRequest.RedactHeader] = "1";
        return ApiCall.SendAsync(Users.Node.Router(), http, method, path, body);
    }
}
