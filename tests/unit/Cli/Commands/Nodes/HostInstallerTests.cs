using System.Formats.Tar;
using System.IO.Compression;
using Orchestrator.Cli.Commands;
using Orchestrator.Cli.Commands.Nodes.Hosts;

namespace Orchestrator.Tests.Unit.Cli.Commands.Nodes;

public sealed class HostInstallerTests : IDisposable
{
    private readonly string program = Path.GetTempFileName();

    public void Dispose() => File.Delete(program);

    [Theory]
    [InlineData(62, "x86_64")]
    [InlineData(183, "aarch64")]
    public void The_cpu_architecture_is_that_of_the_named_program(byte machine, string expected)
    {
        File.WriteAllBytes(program, Header(machine));
        Assert.Equal(expected, HostInstaller.Program(program).Machine);
    }

    [Theory]
    [InlineData("")]
    [InlineData("!<arch>\ndebian-binary   1700000000")]
    public void A_file_that_is_not_a_program_is_refused(string content)
    {
        File.WriteAllText(program, content);
        var refused = Assert.Throws<CommandException>(() => HostInstaller.Program(program));
        Assert.Contains("is not a Linux program", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_host_gets_the_program_and_every_file_that_the_scripts_use()
    {
        var stop = TestContext.Current.CancellationToken;
        await File.WriteAllBytesAsync(program, Header(62), stop);
        using var sent = new MemoryStream();
        await HostInstaller.PackAsync(sent, HostInstaller.Program(program), stop);

        sent.Position = 0;
        await using var unpacked = new GZipStream(sent, CompressionMode.Decompress);
        await using var archive = new TarReader(unpacked);
        var sizes = new Dictionary<string, long>(StringComparer.Ordinal);
        while (await archive.GetNextEntryAsync(copyData: false, stop) is { } entry)
            sizes.Add(entry.Name, entry.Length);
        var packaging = new DirectoryInfo(Checkout.At("packaging"));
        FileInfo[] files = [.. packaging.GetFiles().Where(f => f.Name != "description"), .. packaging.GetFiles("firewall/*")];
        Assert.All(files, file => Assert.Equal(file.Length, sizes[file.Name]));
        Assert.Equal(Header(62).Length, sizes["orch"]);
    }

    private static byte[] Header(byte machine) => [0x7f, .. "ELF"u8, .. new byte[14], machine, 0];
}
