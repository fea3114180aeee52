namespace Orchestrator.Tests.Acceptance.Library;

/// <summary>Pebble, the test authority of Let's Encrypt, on a lab's switch. It ends with the lab.</summary>
internal sealed class LabAuthority(LabCluster lab, ScratchFolder folder)
{
    private readonly CommandRunner outside = lab.Inside("switch");

    /// <summary>The certificate of its own HTTPS. The key is <c>server.key</c> beside it.</summary>
    internal string ServerCertificate => folder.At("server.pem");

    /// <summary>The root of the certificates that it issues.</summary>
    internal string Root => folder.At("root.pem");

    internal int Orders => File.ReadLines(folder.At("pebble.log")).Count(line => line.Contains("Added order", StringComparison.Ordinal));

    internal TimeSpan Validity { get; init; } = TimeSpan.FromDays(90);

    /// <summary>Pebble's own settings.</summary>
    internal string Variables { get; init; } = "PEBBLE_VA_NOSLEEP=1";

    /// <summary>The name server at which it validates.</summary>
    internal string Resolver { get; init; } = "127.0.0.1:8053";

    /// <summary>Serves its directory at <c>:14000/dir</c>.</summary>
    /// <param name="names">The alternative names of <see cref="ServerCertificate"/>, as OpenSSL takes them.</param>
    /// <param name="target">The address at which it validates every name.</param>
    internal async Task StartAsync(string names, string target)
    {
        await CommandRunner.Machine.RunAsync(
            "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=pebble "
            + $"-addext subjectAltName=IP:127.0.0.1,{names} -keyout {folder.At("server.key")} -out {ServerCertificate}");
        await File.WriteAllTextAsync(folder.At("pebble.json"), $$"""
            { "pebble": {
                "listenAddress": "0.0.0.0:14000", "managementListenAddress": "127.0.0.1:15000", "httpPort": 80,
                "certificate": "{{ServerCertificate}}", "privateKey": "{{folder.At("server.key")}}",
                "certificateValidityPeriod": {{(int)Validity.TotalSeconds}}
            } }
            """);
        await outside.SpawnAsync("pebble-challtestsrv -dns01 127.0.0.1:8053 -management 127.0.0.1:8055 -http01= -https01= -tlsalpn01= "
            + $"-defaultIPv6= -defaultIPv4 {target}");
        await outside.SpawnAsync(
            $"env -i -C {folder.Path} {Variables} sh -c 'exec pebble -config pebble.json -dnsserver {Resolver} >pebble.log 2>&1'");
        await outside.EventuallyAsync($"curl -fsS --noproxy * --cacert {ServerCertificate} -o {Root} https://127.0.0.1:15000/roots/0");
    }
}
