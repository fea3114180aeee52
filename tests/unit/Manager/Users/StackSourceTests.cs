using static Orchestrator.Tests.Unit.Manager.Users.UserScene;

namespace Orchestrator.Tests.Unit.Manager.Users;

public sealed class StackSourceTests
{
    [Theory]
    [InlineData("ci", "shop", 200)]
    [InlineData("eve", "shop", 200)]
    [InlineData("eu", "shop", 403)]
    [InlineData("eve", "missing", 404)]
    public async Task Viewers_and_the_stack_s_deployers_list_its_sources(string user, string stack, int status)
    {
        var scene = await CreateAsync();
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", Stack(Service()));
        Assert.Equal(status, (await scene.SendAsync(user, "GET", $"/orch/stacks/{stack}/sources")).Status);
    }
}
