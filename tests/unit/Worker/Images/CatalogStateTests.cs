using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Tests.Unit.Worker.Images;

public sealed class CatalogStateTests
{
    private const string Box = "docker.io/library/box:latest";
    private static readonly string One = "sha256:ab1" + new string('0', 61);
    private static readonly string Two = "sha256:ab2" + new string('0', 61);
    private static readonly string Manifest = "sha256:" + new string('f', 64);
    private readonly CatalogState state = new(
        CatalogState.Empty.Names.Add(Box, One).Add("docker.io/library/ab2:latest", One), CatalogState.Empty.Images.Add(One, Image(One))
            .Add(Two, Image(Two)));

    [Fact]
    public void An_image_is_found_by_full_id_then_by_name_then_by_prefix()
    {
        Assert.Equal((Two, null), state.Find(Two));
        Assert.Equal((One, Box), state.Find("box"));
        Assert.Equal((One, "docker.io/library/ab2:latest"), state.Find("ab2"));
        Assert.Equal((Two, null), state.Find("sha256:ab2"));
        Assert.Null(state.Find("ab3"));
    }

    [Fact]
    public void A_name_that_is_given_again_changes_no_image_and_another_name_or_image_does()
    {
        var again = state with
        {
            Names = state.Names.SetItems([KeyValuePair.Create(Box, One)]),
            Images = state.Images.SetItem(One, state.Images[One] with { Tagged = DateTimeOffset.UnixEpoch }),
        };
        Assert.True(again.HasSameImages(state));
        Assert.False((state with { Names = state.Names.SetItem(Box, Two) }).HasSameImages(state));
        Assert.False((state with { Images = state.Images.Remove(Two) }).HasSameImages(state));
        var other = Image(Two) with { Manifest = new() { Digest = Two } };
        Assert.False((state with { Images = state.Images.SetItem(Two, other) }).HasSameImages(state));
    }

    [Fact]
    public void A_prefix_of_several_images_is_refused() => Assert.Equal(
        "ambiguous image id: ab matches several images", Assert.Throws<ImageException>(() => state.Find("ab")).Message);

    [Fact]
    public void A_loaded_image_is_found_by_its_manifest_s_digest_in_its_own_repository_only()
    {
        Assert.Equal((One, Box), state.Find($"box@{Manifest}"));
        Assert.Null(state.Find($"other@{Manifest}"));
    }

    [Fact]
    public void A_digest_finds_its_content_though_the_tag_has_moved_on()
    {
        var moved = state with
        {
            Names = state.Names.SetItem(Box, Two),
            Images = state.Images.SetItem(Two, Image(Two) with { Manifest = new() { Digest = Two } }),
        };
        Assert.Equal(Two, moved.ContentOf("box:latest")!.Id);
        Assert.Equal(One, moved.ContentOf($"box:latest@{Manifest}")!.Id);
        Assert.Equal(One, (moved with { Names = moved.Names.Clear() }).ContentOf($"box:latest@{Manifest}")!.Id);
        Assert.Null(moved.ContentOf($"box:latest@{One}"));
    }

    [Fact]
    public void An_image_is_built_on_those_whose_layers_and_steps_it_begins_with()
    {
        var (bottom, empty) = (Built(["a"], "ADD"), Built([]));
        var labelled = Built(["a"], "ADD", "LABEL");
        var copied = Built(["a", "b"], "ADD", "LABEL", "COPY");
        Assert.True(copied.IsBuiltOn(bottom) && copied.IsBuiltOn(labelled) && labelled.IsBuiltOn(bottom) && bottom.IsBuiltOn(bottom));
        Assert.False(bottom.IsBuiltOn(labelled) || labelled.IsBuiltOn(Built(["a"], "ADD", "ENV")) || copied.IsBuiltOn(Built(["b"], "ADD"))
            || bottom.IsBuiltOn(empty));
    }

    private static StoredImage Built(string[] layers, params string[] steps) => Image(string.Join(' ', layers.Concat(steps))) with
    {
        Document = new()
        {
            Rootfs = new() { DiffIds = [.. layers] }, History = [.. steps.Select(s => new ImageHistoryEntry { CreatedBy = s })],
        },
    };

    private static StoredImage Image(string id) =>
        new(id, new() { MediaType = MediaTypes.Manifest, Digest = Manifest, Size = 1 }, [], new ImageDocument());
}
