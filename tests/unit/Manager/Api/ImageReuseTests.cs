using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Api;

/// <summary>Deploys that bring another build of a stack's image.</summary>
public sealed class ImageReuseTests : AppliedApiScene
{
    [Fact]
    public async Task A_build_of_the_same_sources_changes_nothing_and_one_of_other_sources_is_deployed()
    {
        await DeployAsync(Built("same", '1'));
        Hold('1');
        var before = Stored("web");

        await DeployAsync(Built("same", '2'));
        await DeployAsync(new() { Services = [Member("web", Image('1'))] });
        Assert.Equal(before.SpecVersion, Stored("web").SpecVersion);

        await DeployAsync(Built("other", '3'));
        Assert.Equal(Image('3'), Stored("web").Spec.TaskTemplate.ContainerSpec!.Image);
    }

    [Fact]
    public async Task An_image_that_no_node_has_is_replaced()
    {
        await DeployAsync(Built("same", '1'));
        await DeployAsync(Built("same", '2'));
        Assert.Equal(Image('2'), Stored("web").Spec.TaskTemplate.ContainerSpec!.Image);
    }

    [Fact]
    public async Task An_image_that_was_set_by_hand_is_replaced()
    {
        await DeployAsync(Built("same", '1'));
        await UpdateAsync("web", spec => Scene.WithImage(spec, Image('9')));
        Hold('9');
        await DeployAsync(Built("same", '2'));
        Assert.Equal(Image('2'), Stored("web").Spec.TaskTemplate.ContainerSpec!.Image);
    }

    private static string Digest(char digit) => $"sha256:{new string(digit, 64)}";

    private static string Image(char digit) => $"shop_web:latest@{Digest(digit)}";

    private static StackSpec Built(string source, char digit) => new()
    {
        Services =
        [
            Member("web", Image(digit)) with
            {
                Labels = new Dictionary<string, string>(InShop) { [StackSpec.BuildLabel] = $"{source}@{Digest(digit)}" },
            },
        ],
    };

    private void Hold(char digit) => Scene.Do(new RecordImages
    {
        At = Scene.Now, Observations = [new(Image(digit), new("node-1")) { Held = new(Image(digit), Digest(digit)) { IsLocal = true } }],
    });
}
