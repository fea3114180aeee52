using System.Text;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Unit.Cli.Commands.Stacks;

public sealed class DryRunExitCodeTests
{
    private const string Preview = "POST /orch/stacks/hello/preview";
    private const string Built = "services: {web: {build: .}}";

    private static readonly string Digest = $"sha256:{new string('a', 64)}";

    [Theory]
    [InlineData(StackAction.Unchanged, 0)]
    [InlineData(StackAction.Created, 2)]
    [InlineData(StackAction.Updated, 2)]
    [InlineData(StackAction.Removed, 2)]
    public async Task Only_a_changed_object_gives_2(StackAction action, int code) =>
        Assert.Equal(code, await DryRunAsync(new() { Changes = [new("service", "hello_web", "s", action)] }));

    [Fact]
    public async Task A_setting_of_the_stack_counts() =>
        Assert.Equal(2, await DryRunAsync(new() { Plan = new() { Changes = [new("stack", "hello", StackAction.Updated)] } }));

    [Fact]
    public async Task A_service_that_only_runs_again_does_not_count()
    {
        var again = new PlannedChange("service", "hello_web", StackAction.Unchanged) { ReplacesTasks = true, StartsAgain = true };

        Assert.Equal(0, await DryRunAsync(new() { Plan = new() { Changes = [again] } }));
    }

    [Fact]
    public async Task A_refusal_gives_1_and_so_does_the_flag_alone_before_any_call()
    {
        await using var engine = await StartAsync("[]");
        engine.On(Preview, """{"message":"no"}""", 409);

        Assert.Equal(1, await RunAsync(engine, "--exit-code"));
        Assert.Empty(engine.Calls);
        Assert.Equal(1, await RunAsync(engine, "--dry-run", "--exit-code"));
    }

    [Theory]
    [InlineData("hello_web:latest", true)]
    [InlineData("other:1", false)]
    public async Task An_image_that_was_set_by_hand_does_not_stand_for_the_next_build(string name, bool isBuilt)
    {
        var image = isBuilt ? $"{name}@{Digest}" : name;
        var labels = new Dictionary<string, string>
        {
            [StackSpec.ImageLabel] = "hello_web:latest", [StackSpec.BuildLabel] = $"source@{Digest}",
        };
        var template = new TaskSpec { ContainerSpec = new() { Image = image } };
        var spec = new ServiceSpec { Name = "hello_web", Labels = labels, TaskTemplate = template };
        await using var engine = await StartAsync($"[{Write(new Service { Id = new("s"), Spec = spec })}]");
        engine.On(Preview, "{}");

        Assert.Equal(0, await RunAsync(engine, "--dry-run"));

        var sent = engine.Calls.Single(call => call.Call.StartsWith(Preview, StringComparison.Ordinal)).Body;
        Assert.Equal(isBuilt, sent.Contains(image, StringComparison.Ordinal));
    }

    private static string Write<T>(T value) => Encoding.UTF8.GetString(ModelJson.Write(value));

    private static async Task<int> DryRunAsync(StackDryRun dryRun)
    {
        await using var engine = await StartAsync("[]");
        engine.On(Preview, Write(dryRun));
        return await RunAsync(engine, "--dry-run", "--exit-code");
    }

    private static async Task<FakeEngine> StartAsync(string services) => (await FakeEngine.StartAsync())
        .On("GET /networks", "[]").On("GET /services", services)
        .On("GET /images/hello_web:latest/json", """{"message":"No such image"}""", 404);

    private static async Task<int> RunAsync(FakeEngine engine, params string[] flags) =>
        (await Run.OrchAsync(["-H", $"unix://{engine.Socket}", "stack", "deploy", .. flags, "-c", "-", "hello"], "/", Built)).Code;
}
