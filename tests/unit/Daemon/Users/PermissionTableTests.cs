using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Tests.Unit.Compatibility;
using Orchestrator.Tests.Unit.Shared.Http;

namespace Orchestrator.Tests.Unit.Daemon.Users;

public sealed class PermissionTableTests
{
    /// <summary>The acceptance tests read it too, to call every route that reads.</summary>
    private const string Golden = "tests/unit/Daemon/Users/permissions.md";

    private const string Head = "| permission | viewer | deployer | admin |\n| --- | --- | --- | --- |\n";

    /// <summary>Each cell is the router's response to a call of that role. <c>ORCH_REFERENCE=write</c> writes the table.</summary>
    [Fact]
    public async Task The_golden_file_has_every_route_against_every_role()
    {
        var (rows, lists) = (new List<string>(), new List<string>());
        var routes = RouteList.All().OrderBy(Path, StringComparer.Ordinal).ThenBy(route => route.Method, StringComparer.Ordinal);
        foreach (var group in routes.GroupBy(route => route.Permission).OrderBy(group => group.Key))
        {
            var responses = new HashSet<string>(StringComparer.Ordinal);
            foreach (var route in group)
                responses.Add(string.Join(" | ", await Task.WhenAll(Enum.GetValues<UserRole>().Select(role => CellAsync(route, role)))));
            rows.Add($"| {group.Key} | {Assert.Single(responses)} |\n");
            lists.Add($"\n## {group.Key}\n\n{string.Concat(group.Select(route => $"- `{route.Method} {Path(route)}`\n"))}");
        }

        var golden = await File.ReadAllTextAsync(Checkout.At(Golden), TestContext.Current.CancellationToken);
        var expected = golden[..golden.IndexOf(Head, StringComparison.Ordinal)] + Head + string.Concat(rows.Concat(lists));
        if (Environment.GetEnvironmentVariable("ORCH_REFERENCE") == "write")
            await File.WriteAllTextAsync(Checkout.At(Golden), expected, TestContext.Current.CancellationToken);
        else
            Assert.True(expected == golden, $"{Golden} is not current: run ORCH_REFERENCE=write ./test unit '*PermissionTableTests'");
    }

    [Fact]
    public void A_viewer_has_no_route_that_changes_something() => Assert.DoesNotContain(
        RouteList.All(), route => ApiUser.Has(UserRole.Viewer, route.Permission) && route.Method is not ("GET" or "HEAD"));

    [Fact]
    public void Every_route_of_one_container_or_exec_that_admits_deployers_is_guarded() => Assert.Empty(
        RouteList.All().Where(route => ApiUser.Has(UserRole.Deployer, route.Permission)
                && route.Template is ["containers" or "exec", "{id}", ..] or ["orch", "containers", ..])
            .Select(route => $"{route.Method} {Path(route)}")
            .Except(
                Orchestrator.Shared.Protocol.ApiForwardingRoutes.Containers.Concat(Orchestrator.Shared.Protocol.ApiForwardingRoutes.Execs)
                    .Select(route => $"{route.Method} {route.Template}"),
                StringComparer.Ordinal));

    private static string Path(ApiRoute route) => $"/{string.Join('/', route.Template)}";

    private static async Task<string> CellAsync(ApiRoute route, UserRole role)
    {
        var (router, http) = (ApiCall.Router(), new DefaultHttpContext());
        router.Map(route.Method, Path(route), route.Permission, request => request.ReplyAsync(204));
        http.Features.Set(new ApiUser(new() { Id = "id", Spec = new() { Name = "ann", Role = role } })
        {
            OwnsService = _ => false, RefuseImageUse = _ => null, RefuseImageName = _ => null,
        });
        return (await ApiCall.SendAsync(router, http, route.Method, Path(route), null)).Status switch
        {
            204 => role == UserRole.Deployer && route.Permission != Permission.Basic ? "own" : "yes",
            403 => "no",
            var other => throw new InvalidOperationException($"{Path(route)}: status {other}"),
        };
    }
}
