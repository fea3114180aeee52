namespace Orchestrator.Tests.Acceptance.Routes;

/// <summary>Real Mosquitto behind a TCP route. The clients connect to the node that does not run it.</summary>
public sealed class MosquittoTests(ITestOutputHelper output)
{
    private const string Switch = "192.168.200.1";
    private const string Mqtt = "{host: mqtt.shop.example, protocol: tcp, port: 1883, published: 8883";

    [Fact]
    public async Task An_idle_subscriber_outlasts_a_renewal_other_routes_and_a_restart_of_the_daemons_but_not_its_right()
    {
        using var folder = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(2, "--managers", "1");
        await lab.LoadProgramsAsync("mosquitto");

        // A certificate is renewed after half of its time.
        var authority = new LabAuthority(lab, folder) { Validity = TimeSpan.FromMinutes(3) };
        await authority.StartAsync($"IP:{Switch}", lab.Address("host2"));
        await File.WriteAllLinesAsync(
            folder.At("hosts"),
            [.. lab.Hosts.Select(host => $"{lab.Address(host)} {host}"), $"{lab.Address("host2")} mqtt.shop.example other.shop.example"]);
        foreach (var host in lab.Hosts)
            await lab.Inside(host).RunAsync($"mount --bind {folder.At("hosts")} /etc/hosts");
        var client = lab.Inside("switch").With($"""unshare -m sh -ec 'mount --bind {folder.At("hosts")} /etc/hosts; exec "$@"' -""");
        var mqtt = $"-h mqtt.shop.example -p 8883 --cafile {authority.Root} -t news";
        await lab.Orch().RunAsync($"swarm update --acme-directory https://{Switch}:14000/dir --acme-ca {authority.ServerCertificate}");
        output.WriteLine(await DeployAsync(lab, $"{Mqtt}}}"));
        await client.EventuallyAsync($"mosquitto_pub {mqtt} -m unheard");
        var first = await SerialAsync();

        // With this keep-alive, the subscriber sends nothing during the test.
        await using var subscriber = client.Start($"stdbuf -oL mosquitto_sub -d -k 3600 -i idle {mqtt}");
        await subscriber.PrintsAsync("Subscribed");
        output.WriteLine(await DeployAsync(lab, $"{Mqtt}, allow: [{Switch}]}}", """
              other:
                image: mosquitto:latest
                x-orch: {routes: [{host: other.shop.example, protocol: tcp, port: 1883, published: 8883}, http://shop.example]}
            """));
        await client.EventuallyAsync($"mosquitto_pub -h other.shop.example -p 8883 --cafile {authority.Root} -t news -q 1 -m elsewhere");
        await Wait.UntilAsync(async () => Assert.NotEqual(first, await SerialAsync()));
        await lab.RestartDaemonsAsync("host1", "host2");
        await client.RunAsync($"mosquitto_pub {mqtt} -q 1 -m after-the-renewal");

        var heard = await subscriber.PrintsAsync("after-the-renewal");
        output.WriteLine($"{heard}\n{first}\n{await SerialAsync()}\n{await lab.Orch().EventuallyAsync("route ls")}");
        Assert.Single(heard.Split('\n'), line => line.EndsWith("sending CONNECT", StringComparison.Ordinal));
        Assert.DoesNotContain("elsewhere", heard, StringComparison.Ordinal);

        await DeployAsync(lab, $"{Mqtt}, allow: [192.0.2.7]}}");
        await lab.Orch().EventuallyAsync("service logs --raw shop_broker", "Client idle (closed its connection|disconnected)");
        await client.RefusedAsync($"mosquitto_pub {mqtt} -q 1 -m refused", "");
        output.WriteLine(await lab.Orch().EventuallyAsync("route logs --tail 5", "tls://mqtt.shop.example:8883 403"));

        Task<string> SerialAsync() => client.RunAsync(
            "sh -c 'openssl s_client -connect mqtt.shop.example:8883 </dev/null 2>/dev/null | openssl x509 -noout -serial'");
    }

    private static Task<string> DeployAsync(LabCluster lab, string route, string others = "") => lab.DeployAsync("host1", "shop", $$"""
        services:
          broker:
            image: mosquitto:latest
            deploy: {placement: {constraints: [node.hostname==host1]} }
            x-orch: {routes: [{{route}}]}
        {{others}}
        """);
}
