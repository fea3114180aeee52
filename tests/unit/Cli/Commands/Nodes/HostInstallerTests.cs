using System.Formats.Tar;
using System.IO.Compression;
using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Cli.Commands.Releases;

namespace Orchestrator.Tests.Unit.Cli.Commands.Nodes;

public sealed class HostInstallerTests
{
    [Theory]
    [InlineData(null, "orch")]
    [InlineData("Deb", "orch.deb")]
    public async Task A_host_gets_the_upload_and_every_file_that_the_scripts_use(string? format, string name)
    {
        var stop = TestContext.Current.CancellationToken;
        using var sent = new MemoryStream();
        await HostInstaller.PackAsync(sent, new MemoryStream(new byte[7]), format is null ? null : Enum.Parse<PackageFormat>(format), stop);

        sent.Position = 0;
        await using var unpacked = new GZipStream(sent, CompressionMode.Decompress);
        await using var archive = new TarReader(unpacked);
        var sizes = new Dictionary<string, long>(StringComparer.Ordinal);
        while (await archive.GetNextEntryAsync(copyData: false, stop) is { } entry)
            sizes.Add(entry.Name, entry.Length);
        var packaging = new DirectoryInfo(Checkout.At("packaging"));
        FileInfo[] files = [.. packaging.GetFiles().Where(f => f.Name != "description"), .. packaging.GetFiles("firewall/*")];
        Assert.All(files, file => Assert.Equal(file.Length, sizes[file.Name]));
        Assert.Equal(7, sizes[name]);
    }
}
