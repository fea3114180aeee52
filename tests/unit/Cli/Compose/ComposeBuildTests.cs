using Orchestrator.Cli.Compose;

namespace Orchestrator.Tests.Unit.Cli.Compose;

public sealed class ComposeBuildTests
{
    [Fact]
    public void Builds_that_differ_only_in_their_tags_make_the_same_image() =>
        Assert.True(Build().MakesSameImage(Build() with { Tags = ["shop:2"] }));

    [Fact]
    public void Any_other_setting_makes_another_image() => Assert.All(
        [
            Build() with { Context = "/other" },
            Build() with { Target = "worker" },
            Build() with { Args = new Dictionary<string, string> { ["MODE"] = "test" } },
            Build() with { Labels = Build().Args, Args = new Dictionary<string, string>() },
            Build() with { Platforms = ["linux/arm64"] },
            Build() with { Steps = new() { Hosts = ["db:10.0.0.1"], Network = "host" } },
            Build() with { Steps = new() },
        ],
        other => Assert.False(Build().MakesSameImage(other)));

    private static ComposeBuild Build() => new()
    {
        Context = "/shop", At = default, Args = new Dictionary<string, string> { ["MODE"] = "production" },
        Steps = new() { Hosts = ["db:10.0.0.1"] },
    };
}
