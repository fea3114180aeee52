using Orchestrator.Worker.Cleanup;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Tests.Unit.Worker.Cleanup;

public sealed class ObsoleteImagePlanTests
{
    private const string Shop = "docker.io/library/shop";

    [Theory]
    [InlineData("", "", true, 3, true)]
    [InlineData("", "", true, 1, false)] // used a moment ago
    [InlineData("", "latest", false, 30, false)] // its deploy may be on its way
    [InlineData("", "latest", false, 61, true)]
    [InlineData("v1", "v1", true, 3, true)]
    [InlineData("v1 keep", "v1", true, 3, false)] // a person's tag
    [InlineData("v1", "", true, 3, false)]
    public void An_image_of_a_deploy_may_go_unless_a_tag_or_a_recent_use_keeps_it(
        string tags, string built, bool isUsed, int minutes, bool goes) =>
        Assert.Equal(goes, MayRemove("old", Names(tags), new("old", isUsed, Names(built)), minutes));

    [Fact]
    public void The_last_build_of_a_repository_stays() => Assert.False(MayRemove("new", Names("v2"), new("new", true, Names("v2")), 600));

    private static string[] Names(string tags) =>
        [.. tags.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(tag => $"{Shop}:{tag}")];

    private static bool MayRemove(string id, string[] names, DeployMark mark, int minutes)
    {
        var state = new CatalogState(
            CatalogState.Empty.Names.Add($"{Shop}:v2", "new").SetItems(names.Select(name => KeyValuePair.Create(name, id))),
            CatalogState.Empty.Images.Add("old", Image("old", 1)).Add("new", Image("new", 2)));
        return ObsoleteImagePlan.MayRemove(
            state, new(id, [.. names], default), mark, TimeSpan.FromMinutes(minutes), TimeSpan.FromMinutes(2));
    }

    private static StoredImage Image(string id, int day) => new(id, null!, [], null!) { Tagged = DateTimeOffset.UnixEpoch.AddDays(day) };
}
