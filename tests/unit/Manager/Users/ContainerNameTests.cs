using Orchestrator.Manager.Api;
using Orchestrator.Manager.State.Tasks;
using static Orchestrator.Tests.Unit.Manager.Users.UserScene;

namespace Orchestrator.Tests.Unit.Manager.Users;

public sealed class ContainerNameTests
{
    [Theory]
    [InlineData("payroll")]
    [InlineData("hr-web-1")]
    public async Task A_deployers_container_name_gives_way_to_another_stack_that_comes_later(string name)
    {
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
