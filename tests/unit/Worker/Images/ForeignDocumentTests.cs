using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Tests.Unit.Worker.Images;

/// <summary>Documents of images as other builders write them.</summary>
public sealed class ForeignDocumentTests
{
    [Fact]
    public void Null_is_an_empty_list()
    {
        Assert.Empty(ImageJson.ImageDocument.Read("""{"rootfs": {"diff_ids": null}}""")!.Rootfs.DiffIds);
        Assert.Empty(OciContentJson.OciManifest.Read("""{"layers": null}""")!.Layers);
    }

    [Theory]
    [InlineData("amd64", "x86_64", true)]
    [InlineData("arm64", "aarch64", true)]
    [InlineData("amd64", "aarch64", false)]
    public void The_kernels_name_of_an_architecture_fits_too(string wanted, string written, bool fits) => Assert.Equal(
        fits, PlatformPlan.Rank(new() { Os = "linux", Architecture = wanted }, new() { Os = "linux", Architecture = written }) >= 0);
}
