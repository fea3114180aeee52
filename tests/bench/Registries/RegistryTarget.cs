using System.Net.Http.Headers;
using System.Net.Security;
using System.Security.Cryptography;
using System.Text;

namespace Orchestrator.Tests.Bench.Registries;

/// <summary>A registry and the image that it got last.</summary>
internal sealed class RegistryTarget
{
    private readonly HttpClient http;
    private IReadOnlyList<string> digests = [];

    internal RegistryTarget(string address, string? token)
    {
        // Both are programs of this bench on this machine. Left to themselves, they would choose different ciphers.
        var tls = new SslClientAuthenticationOptions
        {
            RemoteCertificateValidationCallback = static (_, certificate, _, _) => certificate is not null,
            CipherSuitesPolicy = new([TlsCipherSuite.TLS_AES_128_GCM_SHA256]),
        };
        http = new(new SocketsHttpHandler { SslOptions = tls }) { BaseAddress = new(address) };
        http.DefaultRequestHeaders.Accept.ParseAdd("application/vnd.oci.image.manifest.v1+json");
        if (token is not null)
            http.DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"bench:{token}")));
    }

    internal async Task WaitReadyAsync()
    {
        while (true)
        {
            try
            {
                using var response = await http.GetAsync(new Uri("/v2/", UriKind.Relative));
                return;
            }
            catch (HttpRequestException)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System); // it is starting
            }
        }
    }

    internal async Task PushAsync(IReadOnlyList<byte[]> layers)
    {
        var config = "{}"u8.ToArray();
        digests = await Task.WhenAll(layers.Append(config).Select(UploadAsync));
        var named = layers.Select(
            (l, i) => $$"""{"mediaType":"application/vnd.oci.image.layer.v1.tar","digest":"{{digests[i]}}","size":{{l.Length}}}""");
        var manifest = $$"""{"schemaVersion":2,"mediaType":"application/vnd.oci.image.manifest.v1+json","config":{"mediaType":"application/vnd.oci.image.config.v1+json","digest":"{{digests[^1]}}","size":2},"layers":[{{string.Join(',', named)}}]}""";
        using var body = new StringContent(manifest, new MediaTypeHeaderValue("application/vnd.oci.image.manifest.v1+json"));
        using var response = await http.PutAsync(new Uri("/v2/bench/manifests/1", UriKind.Relative), body);
        response.EnsureSuccessStatusCode();
    }

    internal Task PullAsync() => Task.WhenAll(digests.Select(BlobAsync).Append(ManifestAsync()));

    /// <summary>Pulls one blob after the other.</summary>
    internal async Task PullInTurnAsync()
    {
        await ManifestAsync();
        foreach (var digest in digests)
            await BlobAsync(digest);
    }

    internal async Task ManifestAsync() => await http.GetByteArrayAsync(new Uri("/v2/bench/manifests/1", UriKind.Relative));

    private async Task BlobAsync(string digest)
    {
        await using var body = await http.GetStreamAsync(new Uri($"/v2/bench/blobs/{digest}", UriKind.Relative));
        await body.CopyToAsync(Stream.Null);
    }

    private async Task<string> UploadAsync(byte[] content)
    {
        var digest = "sha256:" + Convert.ToHexStringLower(SHA256.HashData(content));
        using var begun = await http.PostAsync(new Uri("/v2/bench/blobs/uploads/", UriKind.Relative), null);
        begun.EnsureSuccessStatusCode();
        var location = new Uri(http.BaseAddress!, begun.Headers.Location!).ToString();
        using var body = new ByteArrayContent(content);
        using var response = await http.PutAsync(new Uri($"{location}{(location.Contains('?') ? '&' : '?')}digest={digest}"), body);
        response.EnsureSuccessStatusCode();
        return digest;
    }
}
