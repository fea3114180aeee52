using Orchestrator.Worker.Images.Build;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Tests.Unit.Worker.Images.Build;

/// <summary>Results of builds that other builds begin with.</summary>
public sealed class HeldImagesTests
{
    [Fact]
    public void An_image_that_two_builds_hold_stays_until_both_have_ended()
    {
        var held = new HeldImages(new());
        var image = new StoredImage("sha256:a", new() { MediaType = MediaTypes.Manifest, Digest = "sha256:m", Size = 1 }, [], new());
        var (first, second) = (held.Hold(image), held.Hold(image));
        first.Dispose();
        Assert.Same(image, held.Find("sha256:a"));
        second.Dispose();
        Assert.Null(held.Find("sha256:a"));
    }
}
