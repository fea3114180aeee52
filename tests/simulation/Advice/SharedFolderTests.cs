using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Advice;
using static Orchestrator.Tests.Simulation.Advice.AdviceLab;

namespace Orchestrator.Tests.Simulation.Advice;

/// <summary>A shared folder through the real command line. The advice of its problems is an edit, or a package.</summary>
public sealed class SharedFolderTests : IAsyncLifetime
{
    private const string Web = $"web: {{{Sleeper}, deploy: {{replicas: 3}}, volumes: ['data:/app/data']}}";

    private AdviceLab lab = null!;

    private OwnedVolume Folder => lab.State.Volumes[Volume];
    private int NodesInUse => lab.Cluster.Hosts.Count(host => host.Containers.Values.Any(container => container.IsRunning));

    public async ValueTask InitializeAsync() => lab = await StartAsync();

    public ValueTask DisposeAsync() => lab.DisposeAsync();

    [Fact]
    public async Task A_database_is_a_problem_until_its_volume_has_lost_the_key()
    {
        var step = new AdviceStep(ProblemTypes.SharedFolderHasDatabase);
        await lab.DeployAsync(VolumeCases.Database, Declare("data: shared"));
        lab.Report(status => status with { DatabaseFile = "PG_VERSION" });
        Assert.Contains("PG_VERSION", (await lab.Reader.AwaitAsync(step))["Message"], StringComparison.Ordinal);

        await lab.DeployAsync(VolumeCases.Database, Declare("data: follow"));
        await lab.Reader.AwaitEndAsync(step);
    }

    [Fact]
    public async Task A_node_without_the_program_is_a_problem_until_it_has_it()
    {
        var step = new AdviceStep(ProblemTypes.SharedFolderLacksProgram);
        lab.Describe("host4", node => node with { HasGlusterFs = null });
        await lab.DeployAsync(Web, Declare("data: shared"));
        Assert.StartsWith("node host4 lacks GlusterFS", (await lab.Reader.AwaitAsync(step))["Message"], StringComparison.Ordinal);
        Assert.Equal(2, NodesInUse);

        lab.Describe("host4", node => node with { HasGlusterFs = true });
        await lab.Reader.AwaitEndAsync(step);
    }

    [Theory]
    [InlineData("data: shared", 2)]
    [InlineData("data: shared, copies: 1", 1)]
    public async Task The_defaults_of_the_stack_cover_a_shared_folder_without_other_settings(string settings, int copies)
    {
        await lab.DeployAsync(Web, $"{Declare(settings)}\nx-orch: {{volumes: {{copies: 2}}}}");
        Assert.Equal((3, 3, copies), (NodesInUse, Folder.Share!.Clients.Count, Folder.Standbys.Count));
    }

    [Fact]
    public async Task The_defaults_of_the_stack_cannot_share_all_volumes()
    {
        var file = await lab.WriteAsync("compose.yml", $"services: {{{Web}}}\nvolumes: {{data: }}\nx-orch: {{volumes: {{data: shared}}}}");
        var refusal = await lab.TryAsync(["stack", "deploy", "--detach", "-c", file, "app"]);
        Assert.Contains("would share the volumes of databases too", refusal.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("data: follow", "data: shared", 0)]
    [InlineData("data: follow", "data: shared, copies: 1", 1)]
    [InlineData("copies: 1", "data: shared, copies: 1", 1)]
    [InlineData("data: shared", "data: follow", 0)]
    [InlineData("data: shared", "copies: 1", 1)]
    [InlineData("data: shared, copies: 1", "copies: 1", 1)]
    public async Task A_rollback_takes_the_key_back_and_keeps_the_data_and_the_copies(string first, string second, int copies)
    {
        await lab.DeployAsync(Web, Declare(first));
        var id = Folder.Id;
        lab.Primary.Containers.Values.First(container => container.IsRunning).Write("data/row", "precious");
        lab.Primary.Events++;
        await lab.DeployAsync(Web, Declare(second));
        await lab.PassAsync(60);
        Assert.Equal(second.Contains("shared", StringComparison.Ordinal), Folder.Share is not null);

        await lab.RunAsync("stack rollback --detach app");
        await lab.PassAsync(60);

        var isShared = first.Contains("shared", StringComparison.Ordinal);
        Assert.Equal((id, isShared, isShared ? 3 : 1, copies), (Folder.Id, Folder.Share is not null, NodesInUse, Folder.Standbys.Count));
        var seen = lab.Cluster.Hosts.SelectMany(host => host.Containers.Values).Where(container => container.IsRunning);
        Assert.Equal(["precious", "precious", "precious"], seen.Select(container => container.Observe().Files["data/row"]));
    }

    [Fact]
    public async Task Two_stacks_get_and_lose_the_key_one_after_another_and_always_see_the_data()
    {
        await DeployAsync("app", "copies: 1");
        await DeployAsync("blog", "copies: 1");
        lab.Primary.Containers.Values.First(container => container.IsRunning).Write("data/row", "precious");
        lab.Primary.Events++;

        Assert.Matches("for app_web, but not for blog_web.* to all of its mounts", await ChangeAsync("app", "data: shared, copies: 1"));
        Assert.DoesNotMatch("but not for", await ChangeAsync("blog", "data: shared, copies: 1"));
        Assert.Equal((3, 0), (NodesInUse, Folder.Users.Count));
        Assert.Matches("for blog_web, but not for app_web", await ChangeAsync("app", "copies: 1"));
        Assert.DoesNotMatch("but not for", await ChangeAsync("blog", "copies: 1"));
        Assert.Equal((1, null, 1), (NodesInUse, Folder.Share, Folder.Standbys.Count));

        async Task<string> ChangeAsync(string stack, string settings)
        {
            var output = await DeployAsync(stack, settings);
            var seen = lab.Cluster.Hosts.SelectMany(host => host.Containers.Values).Where(container => container.IsRunning);
            Assert.Equal(Enumerable.Repeat("precious", 6), seen.Select(container => container.Observe().Files["data/row"]));
            return output;
        }

        async Task<string> DeployAsync(string stack, string settings)
        {
            var external = stack == "app" ? "" : "external: true, ";
            var text = $"services: {{{Web}}}\nvolumes: {{data: {{name: {Volume}, {external}x-orch: {{{settings}}}}}}}";
            var file = await lab.WriteAsync($"{stack}/compose.yml", text);
            var result = (await lab.TryAsync(["stack", "deploy", "--detach", "--resolve-image", "never", "-c", file, stack])).Succeeded();
            await lab.PassAsync(60);
            return result.Output + result.Error;
        }
    }

    private static string Declare(string settings) => $"volumes: {{data: {{x-orch: {{{settings}}}}}}}";
}
