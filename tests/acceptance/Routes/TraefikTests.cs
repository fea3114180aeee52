using System.IO.Compression;
using System.Net;
using System.Net.Sockets;

namespace Orchestrator.Tests.Acceptance.Routes;

/// <summary>The same labels and requests through orch and through Traefik. build/traefik-differences.txt gets the differences.</summary>
public sealed class TraefikTests
{
    private static readonly string[] Paths = ["/", "/api/a?b", "/api/missing", "/api/old"];

    private static string Stack => $$"""
        x-server: &server
          image: busybox:latest
          init: true
          command: [/host/usr/bin/python3, /scripts/site_server.py]
          environment: {PYTHONHOME: /host/usr}
          volumes: [/usr:/host/usr:ro, /lib:/lib:ro, /lib64:/lib64:ro, "{{Checkout.At("tests/acceptance/Routes/Scripts")}}:/scripts:ro"]
        services:
          site:
            <<: *server
            ports: ["8000:8000"]
            labels: {{TraefikLabelSet.WriteLabels()}}
          helper:
            <<: *server
            labels: [traefik.enable=true, traefik.http.services.helper.loadbalancer.server.port=8000]
        """;

    [Fact]
    public async Task A_middleware_has_its_effect_and_no_pair_serves_a_request_that_Traefik_refuses()
    {
        var traefik = await ClientPrograms.CondaAsync("traefik", "3.7.1");
        using var folder = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(1);
        await lab.Orch().RunAsync("swarm update --traefik-labels");
        await lab.DeployAsync("host1", "shop", Stack);
        await File.WriteAllTextAsync(folder.At("routes.toml"), TraefikLabelSet.WriteToml(lab.Endpoint("host1", 8000)));
        await lab.Inside("switch").SpawnAsync($"env -i {traefik} --global.checknewversion=false --entrypoints.web.address=127.0.0.1:80 "
            + $"--providers.file.filename={folder.At("routes.toml")}");
        using var own = Connect(lab, lab.Address("host1"));
        using var peer = Connect(lab, "127.0.0.1");
        foreach (var client in new[] { own, peer })
            await Wait.UntilAsync(async () => Assert.Contains("from site", await DescribeAsync(client, "login", "/", isKnown: true)));

        var differences = new List<(string Router, string Request, string Own, string Peer)>();
        foreach (var (router, path, isKnown) in
            from router in TraefikLabelSet.Routers from path in Paths from isKnown in new[] { false, true } select (router, path, isKnown))
        {
            var (ours, theirs) = (await DescribeAsync(own, router, path, isKnown), await DescribeAsync(peer, router, path, isKnown));
            if (ours != theirs)
                differences.Add((router, isKnown ? $"{path} with a login" : path, ours, theirs));
        }

        await File.WriteAllLinesAsync(Checkout.At("build/traefik-differences.txt"), differences.Select(one => $"{one}"));
        Assert.DoesNotContain(differences, one => !one.Router.Contains('-', StringComparison.Ordinal));
        Assert.DoesNotContain(differences, one => IsFromSite(one.Own) && one.Own[..3] != one.Peer[..3]);
    }

    private static bool IsFromSite(string response) => response.Contains("from site", StringComparison.Ordinal);

    private static HttpClient Connect(LabCluster lab, string address) => new(new SocketsHttpHandler
    {
        UseProxy = false, UseCookies = false, AllowAutoRedirect = false,
        ConnectCallback = async (_, stop) => new NetworkStream(
            await lab.Network().ConnectAsync(new(IPAddress.Parse(address), 80), SocketType.Stream, stop), ownsSocket: true),
    });

    /// <summary>The status, the headers that middlewares set, and the first line of a body that is not the proxy's own.</summary>
    private static async Task<string> DescribeAsync(HttpClient client, string router, string path, bool isKnown)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://{router}.test{path}");
        request.Headers.Add("Origin", "https://app.test");
        request.Headers.Add("Accept-Encoding", "gzip");
        request.Headers.Add("Cookie", isKnown ? "session=1" : "other=1");
        request.Headers.Authorization = isKnown ? new("Basic", "YTph") : null;
        using var response = await client.SendAsync(request);
        var isCompressed = response.Content.Headers.ContentEncoding.Count > 0;
        var body = await response.Content.ReadAsStreamAsync();
        using var text = new StreamReader(isCompressed ? new GZipStream(body, CompressionMode.Decompress) : body);
        var line = await text.ReadLineAsync() is { } first && first.StartsWith("from ", StringComparison.Ordinal) ? first : "";
        var location = response.Headers.Location is { } to ? new Uri(request.RequestUri!, to) : null;
        var headers = response.Headers.Where(header => header.Key is "X-Extra" or "Access-Control-Allow-Origin" or "ETag");
        return string.Join(' ', [$"{(int)response.StatusCode}", $"{location}", isCompressed ? "gzip" : "", line,
            .. headers.SelectMany(header => header.Value).Order(StringComparer.Ordinal)]);
    }
}
