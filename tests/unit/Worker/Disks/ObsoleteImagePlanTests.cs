using Orchestrator.Worker.Disks;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Tests.Unit.Worker.Disks;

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

    [Theory]
    [InlineData("old", "v1", "", true)]
    [InlineData("new", "v2", "", false)]
    [InlineData("new", "v2", "v2", true)]
    public void The_newest_tag_that_a_file_names_keeps_its_image(string id, string tag, string disposable, bool goes)
    {
        var state = new CatalogState(
            CatalogState.Empty.Names.Add(Names("v1")[0], "old").Add(Names("v2")[0], "new"),
            CatalogState.Empty.Images.Add("old", Image("old", 1)).Add("new", Image("new", 2)));
        var mark = ObsoleteImagePlan.WithoutKeptTags(state, new(id, IsUsed: true, Names(tag)) { DisposableTags = Names(disposable) });
        Assert.Equal(goes, ObsoleteImagePlan.IsOnlyForDeploys(new(id, [.. Names(tag)], default), mark));
    }

    private static StoredImage Image(string id, int day) => new(id, null!, [], null!) { Tagged = DateTimeOffset.UnixEpoch.AddDays(day) };

    private static string[] Names(string tags) =>
        [.. tags.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(tag => $"docker.io/library/shop:{tag}")];
}
