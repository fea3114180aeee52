namespace Orchestrator.Tests.Acceptance.Routes;

/// <summary>
/// Knot on a lab's switch, with the zones <c>example.com</c> and, delegated from it, <c>lab.example.com</c>. It takes signed updates, and
/// ends with the lab.
/// </summary>
internal sealed class KnotServer(LabCluster lab, ScratchFolder folder)
{
    internal const string Address = "192.168.200.1";

    internal const string Secret = "c2VjcmV0IG9mIHRoZSB0ZXN0cyBvZiBvcmNoISEhISE=";

    /// <summary>The secret of <c>--acme-dns-env</c>.</summary>
    internal static string Login =>
        $"RFC2136_NAMESERVER={Address}\nRFC2136_TSIG_KEY=orch\nRFC2136_TSIG_SECRET={Secret}\nDNS_RESOLVERS={Address}\n";

    /// <param name="records">Further lines of the zone <c>example.com</c>.</param>
    internal async Task StartAsync(string records = "")
    {
        Assert.SkipUnless(File.Exists("/usr/sbin/knotd"), "Knot is not on this machine");
        const string Start = "$TTL 30\n@ SOA ns.example.com. admin.example.com. 1 60 60 600 1\n@ NS ns.example.com.\n";
        await File.WriteAllTextAsync(folder.At("example.com.zone"), $"{Start}ns A {Address}\nlab NS ns\n{records}\n");
        await File.WriteAllTextAsync(folder.At("lab.example.com.zone"), Start);
        await File.WriteAllTextAsync(folder.At("knot.conf"), $"""
            server:
              listen: {Address}@53
              rundir: {folder.Path}
            database:
              storage: {folder.Path}
            key:
              - id: orch
                algorithm: hmac-sha256
                secret: {Secret}
            acl:
              - id: updates
                key: orch
                action: update
            template:
              - id: default
                storage: {folder.Path}
                acl: updates
            zone:
              - domain: example.com
              - domain: lab.example.com

            """);
        await lab.Inside("switch").SpawnAsync($"/usr/sbin/knotd -c {folder.At("knot.conf")}");
        await Wait.UntilAsync(async () => Assert.Equal([Address], await ResolveAsync("ns.example.com")));
    }

    /// <summary>The name's addresses as the switch's programs get them, sorted.</summary>
    internal async Task<string[]> ResolveAsync(string name) =>
    [
        .. (await lab.Inside("switch").LinesAsync($"kdig +short +timeout=2 @{Address} {name} A")).Order(StringComparer.Ordinal),
    ];
}
