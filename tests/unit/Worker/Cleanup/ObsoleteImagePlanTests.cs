using Orchestrator.Worker.Cleanup;

namespace Orchestrator.Tests.Unit.Worker.Cleanup;

public sealed class ObsoleteImagePlanTests
{
    [Theory]
    [InlineData("", "", true, 3, true)]
    [InlineData("", "", true, 1, false)] // used a moment ago
    [InlineData("", "latest", false, 30, false)] // its deploy may be on its way
    [InlineData("", "latest", false, 61, true)]
    [InlineData("latest", "latest", true, 3, true)] // the last build of a removed stack
    [InlineData("v1 keep", "v1", true, 3, false)] // a person's tag
    [InlineData("v1", "", true, 3, false)]
    public void An_image_of_a_deploy_may_go_unless_a_person_s_tag_or_a_recent_use_keeps_it(
        string tags, string built, bool isUsed, int minutes, bool goes) => Assert.Equal(
        goes,
        ObsoleteImagePlan.MayRemove(
            new("id", [.. Names(tags)], default), new("id", isUsed, Names(built)), TimeSpan.FromMinutes(minutes), TimeSpan.FromMinutes(2)));

    private static string[] Names(string tags) =>
        [.. tags.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(tag => $"docker.io/library/shop:{tag}")];
}
