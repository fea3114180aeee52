using Orchestrator.Manager.Api;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Users.Api;
using static Orchestrator.Tests.Unit.Manager.Users.UserScene;

namespace Orchestrator.Tests.Unit.Manager.Users;

public sealed class ContainerNameTests
{
    [Theory]
    [InlineData("ci", "eu")]
    [InlineData("ci", null)]
    [InlineData(null, null)]
    public async Task The_first_stack_keeps_a_name_and_the_second_deploy_says_so(string? firstUser, string? secondUser)
    {
        var scene = await CreateAsync();
        var (first, second) = (firstUser is null ? "hr" : "shop", secondUser is null ? "staging" : "shop_eu");

        // The age of a service does not count.
        await scene.SucceedAsync(secondUser, "PUT", $"/orch/stacks/{second}", In(second, "other"));
        var quiet = await scene.SucceedAsync(firstUser, "PUT", $"/orch/stacks/{first}", In(first, "payroll"));
        Assert.DoesNotContain("another stack keeps", quiet.Text, StringComparison.Ordinal);
        var reply = await scene.SucceedAsync(secondUser, "PUT", $"/orch/stacks/{second}", In(second, "payroll"));
        Assert.Contains("another stack keeps the container_name payroll", reply.Text, StringComparison.Ordinal);
        var update = In(first, "payroll").Replace("web:1", "web:2", StringComparison.Ordinal);
        await scene.SucceedAsync(firstUser, "PUT", $"/orch/stacks/{first}", update);
        scene.Run();
        Assert.Equal([$"{first}_web"], ComposeContainerNames.FindTasks(scene.State, "payroll").Select(task => task.ServiceName).Distinct());

        var (before, heir) = (scene.State, scene.State.ServiceIndex.Named($"{second}_web")!.Id);
        await scene.SucceedAsync(firstUser, "PUT", $"/orch/stacks/{first}", In(first, "renamed"));
        Assert.Contains(heir, ComposeContainerNames.ListChanged(before, scene.State));
        Assert.Equal(heir, TaskContainers.TryFind(scene.State, "payroll", TaskNaming.Any)?.ServiceId);
    }

    [Fact]
    public async Task A_deployers_container_name_gives_way_to_the_numbered_name_of_a_stack_that_comes_later()
    {
        var name = "hr-web-1";
        var scene = await CreateAsync();
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", In("shop", name));
        scene.Run();
        var (before, shop) = (scene.State, scene.State.ServiceIndex.Named("shop_web")!.Id);
        Assert.Equal(shop, TaskContainers.TryFind(before, name, TaskNaming.Any)?.ServiceId);

        await scene.AdminAsync("PUT", "/orch/stacks/hr", In("hr", "payroll"));
        Assert.Null(TaskContainers.TryFind(scene.State, name, TaskNaming.Any));
        Assert.Equal([shop], ComposeContainerNames.ListChanged(before, scene.State));

        scene.Run();
        Assert.Equal("hr_web", TaskContainers.TryFind(scene.State, name, TaskNaming.Any)?.ServiceName);
        var own = UserAccess.FindContainer(scene.State, scene.User("ci").Spec, name, TaskNaming.Any, enters: true);
        Assert.StartsWith("shop_web.1.", own, StringComparison.Ordinal);
    }

    private static string In(string stack, string name) => Stack(
        $"{{'Name':'{stack}_web','Labels':{{'com.docker.stack.namespace':'{stack}','orch.dialect':'compose',"
        + $"'orch.container_name':'{name}'}},'TaskTemplate':{{'ContainerSpec':{{'Image':'web:1'}}}}}}");
}
