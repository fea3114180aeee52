using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

/// <summary>The stacks <c>shop</c> and <c>staging</c> each have a database.</summary>
public sealed class ForeignDataTests
{
    private const string Fixed = "name: pgdata", Nfs = "name: pgdata, driver_opts: {type: nfs, device: ':/db', o: addr=nas}";

    private const string Bound = "driver_opts: {type: none, o: bind, device: /srv/db}";
    private const string Export = "driver_opts: {type: nfs, device: ':/db', o: addr=nas}";
    private const string Memory = "driver_opts: {type: tmpfs, device: tmpfs}";

    private readonly FileScene scene = new();

    [Theory]
    [InlineData(Fixed, Fixed, "", 409)]
    [InlineData(Nfs, Nfs, "", 409)]
    [InlineData("", "name: shop_data", "", 409)]
    [InlineData("name: staging_data", "", "", 409)]
    [InlineData(Fixed + ", external: true", Fixed, "", 409)]
    [InlineData(Bound, Bound, "", 409)]
    [InlineData(Export, Export, "", 409)]
    [InlineData(Export, Export, ":ro", 200)]
    [InlineData(Export, "driver_opts: {type: nfs, device: ':/db', o: addr=other}", "", 200)]
    [InlineData(Bound, "driver_opts: {type: none, o: bind, device: /srv/staging}", "", 200)]
    [InlineData(Memory, Memory, "", 200)]
    [InlineData("", "", "", 200)]
    [InlineData(Fixed, Fixed + ", external: true", "", 200)]
    [InlineData(Fixed, Fixed, ":ro", 200)]
    [InlineData("name: staging_data, external: true", "", "", 200)]
    public async Task A_second_stack_writes_the_first_ones_volume_only_as_external(string first, string second, string mode, int status)
    {
        Assert.Equal(200, await DeployAsync("shop", first));
        Assert.Equal(status, await DeployAsync("staging", second, mode));
    }

    [Fact]
    public async Task A_stopped_stack_keeps_its_volume_and_a_removed_one_gives_it_up()
    {
        await DeployAsync("shop", Fixed);
        await scene.Users.AdminAsync("POST", "/orch/stacks/shop/stop");
        Assert.Equal(409, await DeployAsync("staging", Fixed));

        await scene.Users.AdminAsync("DELETE", "/orch/stacks/shop");
        scene.Users.Run();
        Assert.Equal(200, await DeployAsync("staging", Fixed));
    }

    [Fact]
    public async Task A_guest_does_not_keep_the_owner_from_adding_a_writer()
    {
        await DeployAsync("shop", Fixed);
        await DeployAsync("staging", Fixed + ", external: true");
        Assert.Equal(200, await DeployAsync("shop", Fixed, others: ", cron: {image: 'db:1', volumes: ['data:/data']}"));
    }

    private async Task<int> DeployAsync(string stack, string volume, string mode = "", string others = "")
    {
        var text = $"{{services: {{db: {{image: 'db:1', volumes: ['data:/data{mode}']}}{others}}}, volumes: {{data: {{{volume}}}}}}}";
        var file = ComposeReader.Read(FileScene.Inputs(text) with { Deployed = new(stack, []) }).File!;
        var call = await scene.SendAsync(null, "PUT", $"/orch/stacks/{stack}?force=1", StackConversion.Convert(file, stack, prune: false));
        scene.Users.Run();
        return call.Status;
    }
}
