using Orchestrator.Shared.Http;
using Orchestrator.Tests.Unit.Compatibility;

namespace Orchestrator.Tests.Unit.Across;

public sealed class RouteActionTests
{
    [Theory]
    [InlineData("DELETE /volumes/{name}", "remove volumes")]
    [InlineData("POST /containers/create", "run or create containers outside of services")]
    [InlineData("POST /nodes/{id}/update", "update nodes")]
    [InlineData("POST /swarm/update", "change the cluster's settings")]
    [InlineData("POST /swarm/leave", "leave the cluster")]
    [InlineData("GET /orch/users", "see users")]
    [InlineData("PUT /orch/stacks/{name}", "deploy stacks")]
    [InlineData("DELETE /orch/stacks/{name}", "remove stacks")]
    [InlineData("POST /orch/stacks/{name}/stop", "stop stacks")]
    [InlineData("POST /orch/volumes/{name}/promote", "promote volumes")]
    [InlineData("POST /orch/prune", "prune all nodes")]
    [InlineData("POST /orch/problems/ack", "acknowledge problems")]
    public void A_route_is_described_in_the_words_of_the_commands(string call, string action) => Assert.Equal(
        action, RouteActions.Describe(RouteList.All().First(route => $"{route.Method} /{string.Join('/', route.Template)}" == call)));

    [Fact]
    public void No_action_shows_a_method_or_a_path() => Assert.All(
        RouteList.All().Where(route => route.Permission != Permission.Basic),
        route => Assert.Matches("^[a-z]+( [a-zA-Z'-]+)+$", RouteActions.Describe(route)));
}
