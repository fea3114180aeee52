using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Tests.Unit.Worker.Images.Registry;

public sealed class PushPlanTests
{
    private static readonly Descriptor Gzip = new() { MediaType = MediaTypes.LayerGzip, Digest = "g", Size = 1 };
    private static readonly Descriptor Dockers = new() { MediaType = MediaTypes.DockerLayerGzip, Digest = "d", Size = 2 };

    [Fact]
    public void What_was_pulled_goes_on_with_the_manifest_it_came_with()
    {
        Assert.Null(PushPlan.Manifest(Image(MediaTypes.Manifest, Gzip), 9, [Gzip]));
        Assert.Null(PushPlan.Manifest(Image(MediaTypes.DockerManifest, Dockers), 9, [Dockers]));
    }

    [Fact]
    public void What_was_built_here_gets_a_manifest_of_its_layers_as_they_were_sent()
    {
        var plain = new Descriptor { MediaType = MediaTypes.Layer, Digest = "p", Size = 3 };
        var manifest = PushPlan.Manifest(Image(MediaTypes.Manifest, Dockers, plain), 9, [Dockers, Gzip])!;
        Assert.Equal([("d", MediaTypes.LayerGzip), ("g", MediaTypes.LayerGzip)], manifest.Layers.Select(l => (l.Digest, l.MediaType)));
        Assert.Equal(("id", 9, MediaTypes.Config), (manifest.Config.Digest, manifest.Config.Size, manifest.Config.MediaType));
    }

    [Fact]
    public void A_layer_is_taken_over_from_repositories_of_the_same_registry_that_had_it()
    {
        var image = Image(MediaTypes.Manifest, Gzip) with { Document = new() { Rootfs = new() { DiffIds = ["layer"] } } };
        var digest = "@sha256:" + new string('a', 64);
        string[] names = [$"r.lab/a{digest}", $"r.lab/web{digest}", $"other.lab/b{digest}", "r.lab/never:pushed"];
        var state = CatalogState.Empty with
        {
            Images = CatalogState.Empty.Images.Add("id", image),
            Names = CatalogState.Empty.Names.AddRange(names.Select(n => KeyValuePair.Create(n, "id"))),
        };
        Assert.Equal(["a"], PushPlan.MountSources(state, ImageReference.Parse("r.lab/web:1"), "layer").AsEnumerable());
        Assert.Empty(PushPlan.MountSources(state, ImageReference.Parse("r.lab/web:1"), "another"));
    }

    private static StoredImage Image(string mediaType, params Descriptor[] layers) =>
        new("id", new() { MediaType = mediaType, Digest = "m" }, [.. layers], new());
}
