using System.Text;
using Orchestrator.Files.Archives;
using Orchestrator.Tests.Integration.Images;

namespace Orchestrator.Tests.Integration.Registries;

/// <summary>Content that is too large for the limit or for the disk.</summary>
public sealed class OversizeTests
{
    private const long TenTerabytes = 10L << 40;

    [Fact]
    public async Task A_layer_that_unpacks_to_ten_terabytes_is_refused_at_its_first_header()
    {
        var tar = new MemoryStream();
        var huge = new TarEntry { Name = "zeros", Kind = TarKind.Regular, Size = TenTerabytes };
        Assert.NotNull(Record.Exception(() => new TarComposer(tar).Write(huge, Stream.Null))); // after it has written the header
        await using var registry = new FaultyRegistry(tar.ToArray());
        Assert.Contains(
            $"zeros ({TenTerabytes} bytes) exceeds the limit of 100 GB", await registry.RefusalAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_layer_that_goes_on_after_its_end_is_refused()
    {
        await using var registry = new FaultyRegistry(new byte[65 << 20]);
        Assert.Contains("more than 64 MB after the end of its archive", await registry.RefusalAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_download_of_ten_terabytes_does_not_begin()
    {
        await using var registry = new FaultyRegistry();
        registry.Manifest = Encoding.UTF8.GetBytes(Encoding.UTF8.GetString(registry.Manifest)
            .Replace($"\"size\":{registry.Blob(registry.Layer).Length}", $"\"size\":{TenTerabytes}", StringComparison.Ordinal));
        Assert.Contains("exceeds the limit of 100 GB", await registry.RefusalAsync(), StringComparison.Ordinal);
        Assert.Equal(0, registry.LayerRequests);
    }

    /// <summary>The file would fit on the small disk, but only with the reserve.</summary>
    [Theory]
    [InlineData("layers")]
    [InlineData("content/ingest")]
    public async Task An_archive_leaves_free_space_on_the_disk(string small)
    {
        await using var host = await OrchHost.StartAsync();
        var disk = $"{host.Root}/data/{small}";
        StoreFixture.Shell($"cd {host.Root} && truncate -s 99M zeros && tar -cf - zeros | gzip -1 > zeros.tgz");
        (await host.InsideAsync("mount", "-t", "tmpfs", "-o", "size=100M", "small", disk)).Succeeded();
        try
        {
            var refused = await host.OrchAsync("import", $"{host.Root}/zeros.tgz", "zeros");
            Assert.Contains("does not fit on the disk, where 5 MB must stay free", refused.Error, StringComparison.Ordinal);
            Assert.Equal("", (await host.InsideAsync("ls", disk)).Output);
            Assert.Equal("", (await host.OrchAsync("images", "-q")).Output);
        }
        finally
        {
            await host.InsideAsync("umount", "-l", disk);
        }
    }
}
