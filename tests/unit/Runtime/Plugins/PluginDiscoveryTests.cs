using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Runtime.Plugins;

namespace Orchestrator.Tests.Unit.Runtime.Plugins;

public sealed class PluginDiscoveryTests : IDisposable
{
    private readonly string root = Directory.CreateTempSubdirectory("orch-plugins-").FullName;
    private readonly PluginDiscovery folders;

    public PluginDiscoveryTests()
    {
        foreach (var folder in new[] { "run", "etc", "run/nested", "etc/deep" })
            Directory.CreateDirectory(Path.Combine(root, folder));
        folders = new PluginDiscovery(Path.Combine(root, "run"), [Path.Combine(root, "etc"), Path.Combine(root, "absent")]);
    }

    [Fact]
    public void A_plugin_is_found_by_its_socket_or_by_a_file_with_its_address()
    {
        using var plain = Listen("run/plain.sock");
        using var nested = Listen("run/nested/nested.sock");
        File.WriteAllText(Path.Combine(root, "etc/remote.spec"), "tcp://127.0.0.1:8080\n");
        File.WriteAllText(Path.Combine(root, "etc/deep/deep.spec"), "unix:///run/deep.sock");
        File.WriteAllText(
            Path.Combine(root, "etc/secure.json"), """{"Name":"x","Addr":"https://example.com/plugin","TLSConfig":{"CAFile":"/ca.pem"}}""");
        File.WriteAllText(Path.Combine(root, "run/no.sock"), "a file");

        Assert.Equal(["deep", "nested", "no", "plain", "remote", "secure"], folders.Names());
        Assert.Equal($"unix://{root}/run/plain.sock", folders.Find("plain")!.Address.OriginalString);
        Assert.Equal($"unix://{root}/run/nested/nested.sock", folders.Find("nested")!.Address.OriginalString);
        Assert.Equal("tcp://127.0.0.1:8080", folders.Find("remote")!.Address.OriginalString);
        Assert.Equal("unix:///run/deep.sock", folders.Find("deep")!.Address.OriginalString);
        Assert.Equal("/ca.pem", folders.Find("secure")!.Tls!.CaFile);
        Assert.All(["no", "absent", "../run/plain", ""], name => Assert.Null(folders.Find(name)));
    }

    [Theory]
    [InlineData("spec", "localhost", "names no address such as unix:///run/name.sock or tcp://localhost:8080, but 'localhost'")]
    [InlineData("json", "{", "is not valid JSON")]
    [InlineData("json", "{}", "names no address")]
    public void A_file_that_is_not_usable_is_named_with_the_reason(string extension, string text, string reason)
    {
        File.WriteAllText(Path.Combine(root, "etc/bad." + extension), text);
        Assert.Contains(
            $"/etc/bad.{extension} {reason}", Assert.Throws<PluginException>(() => folders.Find("bad")).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_plugin_with_damaged_certificates_does_not_hide_the_others()
    {
        File.WriteAllText(Path.Combine(root, "etc/bad.pem"), "damaged");
        File.WriteAllText(Path.Combine(root, "etc/bad.json"),
            $$$"""{"Addr":"https://127.0.0.1:1","TLSConfig":{"CertFile":"{{{root}}}/etc/bad.pem","KeyFile":"{{{root}}}/etc/bad.pem"}}""");
        using var host = new PluginHost(folders, TimeProvider.System, NullLogger.Instance);
        Assert.Empty(await host.ListAsync("VolumeDriver", TestContext.Current.CancellationToken));
    }

    public void Dispose() => Directory.Delete(root, recursive: true);

    private Socket Listen(string path)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        socket.Bind(new UnixDomainSocketEndPoint(Path.Combine(root, path)));
        return socket;
    }
}
