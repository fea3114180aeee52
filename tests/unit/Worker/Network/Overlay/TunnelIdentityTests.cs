using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Linux.Netlink;
using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Network.Overlay;

namespace Orchestrator.Tests.Unit.Worker.Network.Overlay;

public sealed class TunnelIdentityTests : IDisposable
{
    private static readonly IPAddress Here = IPAddress.Parse("192.0.2.1");
    private static readonly IPAddress There = IPAddress.Parse("192.0.2.2");
    private readonly string folder = Directory.CreateTempSubdirectory("orch-keys-").FullName;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    private TunnelIdentity Open(string name) => TunnelIdentity.Open(Path.Combine(folder, name));

    [Fact]
    public void Two_hosts_find_the_same_keys_and_each_direction_has_its_own()
    {
        using var a = Open("a");
        using var b = Open("b");
        using var other = Open("other");
        var ofA = a.With(new(There, b.PublicKey), Here);
        Assert.Equal(ofA.Order(new ComparisonBy<SecurityAssociation>((x, y) => x.Index.CompareTo(y.Index))),
            b.With(new(Here, a.PublicKey), There).Reverse());
        Assert.NotEqual(ofA[0].Key, ofA[1].Key);
        Assert.NotEqual(ofA[0].Key, other.With(new(There, b.PublicKey), Here)[0].Key);
    }

    [Fact]
    public void A_restarted_daemon_has_the_same_key_in_a_file_of_its_own()
    {
        using var first = Open("a");
        using var again = Open("a");
        Assert.Equal(first.PublicKey, again.PublicKey);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Path.Combine(folder, "a")));
        File.WriteAllText(Path.Combine(folder, "a"), "damaged");
        using var renewed = Open("a");
        Assert.NotEqual(first.PublicKey, renewed.PublicKey);
    }

    [Theory]
    [InlineData("no base64!")]
    [InlineData("AAAA")]
    public void A_damaged_key_of_another_host_is_named(string key)
    {
        using var own = Open("a");
        Assert.Contains(
            "192.0.2.2", Assert.Throws<FormatException>(() => own.With(new(There, key), Here)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_kernel_that_cannot_encrypt_gets_no_encrypted_network()
    {
        using var encryption = new TunnelEncryption(Path.Combine(folder, "a"), new(), NullLogger.Instance);
        var table = new TunnelTable
        {
            Local = Here, Port = 4789, Peers = [There], Networks = [new("plain", 4097), new("sealed", 4098) { IsEncrypted = true }],
        };
        Assert.Equal(
            encryption.PublicKey is null ? ["plain"] : ["plain", "sealed"], encryption.Possible(table).Networks.Select(n => n.NetworkId));
    }
}
