using Orchestrator.Manager.Deploys.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

public sealed class DroppedInputTests
{
    private const string First = "services: {web: {image: 'web:1'}}", Second = "services: {web: {image: 'web:2'}}";
    private const string Protected = "\nx-orch: {protected: true}";

    private readonly InputScene scene = new();

    [Theory]
    [InlineData("compose.yml override.yml", "compose.yml production.yml", "override.yml")]
    [InlineData("compose.yml production.yml", "production.yml", "compose.yml")]
    [InlineData("compose.yml production.yml", "renamed.yml production.yml", null)]
    [InlineData("compose.yml release-7.yml", "compose.yml release-8.yml", null)]
    [InlineData("compose.yml v1.9.yml", "compose.yml v1.10.1.yml", null)]
    [InlineData("compose.yml release-1a2b3c4.yml", "compose.yml release-fedcba9.yml", null)]
    [InlineData("compose.yml part-1.yml part-2.yml", "compose.yml part-2.yml", "part-1.yml")]
    [InlineData("compose.yml -", "compose.yml", null)]
    [InlineData("compose.yml production.yml", "", null)]
    public async Task A_script_that_drops_a_file_is_refused(string before, string after, string? dropped)
    {
        await scene.DeployAsync(First, before.Split(' '));

        var call = await scene.Files.DeployAsync(null, scene.Read(Second, after.Split(' ', StringSplitOptions.RemoveEmptyEntries)));

        Assert.Equal(dropped is null ? 200 : 409, call.Status);
        if (dropped is not null)
            Assert.Matches($@"settings of {dropped},[\s\S]*--accept FileDropped", FileScene.MessageOf(call));
    }

    [Fact]
    public async Task A_protected_stack_refuses_it_also_after_a_client_that_states_no_files()
    {
        await scene.DeployAsync(First + Protected, "compose.yml", "production.yml");
        await scene.Files.RunAsync(FileScene.Read(First + Protected, "services: {web: {user: '1'}}"));

        var call = await scene.Files.DeployAsync(null, scene.Read(Second + Protected, "compose.yml"));

        Assert.Matches(@"is protected.*production.yml.*name that file .* with -c[\s\S]*--force", FileScene.MessageOf(call));
    }

    [Fact]
    public async Task Settings_that_move_to_another_file_are_no_loss_and_that_file_counts_from_then_on()
    {
        await scene.DeployAsync(First + Protected, "compose.yml", "production.yml");

        await scene.Files.RunAsync(scene.Read(First + Protected, "compose.yml", "compose.orch.yml"), "&waited=0");

        Assert.Equal(["compose.yml", "compose.orch.yml"], (await scene.SendAsync<StackEnv>("GET", "/env")).Inputs!.Files);
    }

    [Fact]
    public async Task The_file_that_a_failed_deploy_has_added_may_be_left_out()
    {
        await scene.DeployAsync(First, "compose.yml");
        await scene.Files.RunAsync(scene.Read(Second, "compose.yml", "broken.yml"));
        scene.End(DeployAction.Fail);

        Assert.Empty((await scene.DeployAsync(First, "compose.yml")).Plan!.Losses);
    }

    [Theory]
    [InlineData("web: {image: 'web:1'}", true)]
    [InlineData("web: {image: 'web:1', x-orch: {routes: [other.example]}}", true)]
    [InlineData("web: {image: 'web:1', x-orch: {routes: [{host: shop.example, path: /new}]}}", false)]
    [InlineData("web: {image: 'web:1'}, next: {image: 'web:1', x-orch: {routes: [shop.example]}}", false)]
    public async Task A_host_name_that_no_route_serves_any_more_is_a_loss(string services, bool isLoss)
    {
        await scene.Files.RunAsync(FileScene.Read("services: {web: {image: 'web:1', x-orch: {routes: [shop.example]}}}"));

        var reply = await scene.Files.RunAsync(FileScene.Read($"services: {{{services}}}"));

        Assert.Equal(isLoss ? ["no route serves shop.example"] : [], reply.Plan!.Losses.Select(loss => loss.Message));
        Assert.Equal(isLoss ? ["HostRemoved"] : [], scene.Files.Events);
    }

    [Theory]
    [InlineData("shop.example", "store.example", true)]
    [InlineData("shop.example, store.example", "store.example", false)]
    [InlineData("{host: shop.example, allow: 10.0.0.0/8}", "{host: store.example, allow: 10.0.0.0/8}", true)]
    [InlineData("{host: shop.example, allow: 10.0.0.0/8}", "store.example", false)]
    [InlineData("shop.example, {host: shop.example, path: /admin, allow: 10.0.0.0/8}", "store.example", false)]
    public async Task A_protected_stack_may_rename_a_host_with_its_protections(string before, string after, bool isAccepted)
    {
        static StackSpec Read(string routes) =>
            FileScene.Read("services: {web: {image: 'web:1', x-orch: {routes: [" + routes + "]}}}" + Protected);
        await scene.Files.RunAsync(Read(before));

        var call = await scene.Files.DeployAsync(null, Read(after));

        Assert.Equal(isAccepted ? 200 : 409, call.Status);
        Assert.Contains("no route serves shop.example", call.Text, StringComparison.Ordinal);
    }
}
