using System.Net;
using System.Text;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Integration.Images;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Tests.Integration.Registries;

/// <summary>Responses other than layers that are incomplete, endless or no image.</summary>
public sealed class BrokenResponseTests
{
    [Theory]
    [InlineData("""{"layers":[]}""", "invalid sha256 digest")]
    [InlineData("""{"config":{"size":2}}""", "invalid sha256 digest")]
    [InlineData("""{"config":CONFIG,"layers":[null]}""", "invalid sha256 digest")]
    [InlineData("""{"config":CONFIG}""", "is not an image")]
    public async Task A_manifest_that_lacks_fields_is_refused_with_a_message(string manifest, string expected)
    {
        await using var registry = new FaultyRegistry();
        var config = $$"""{"digest":"{{registry.Put("{}"u8.ToArray())}}","size":2}""";
        registry.Manifest = Encoding.UTF8.GetBytes(manifest.Replace("CONFIG", config, StringComparison.Ordinal));
        Assert.Contains(expected, await registry.RefusalAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_manifest_of_a_hundred_megabytes_is_refused()
    {
        await using var registry = new FaultyRegistry { Manifest = new byte[100 << 20] };
        Assert.Contains("is too large", await registry.RefusalAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_manifest_that_breaks_off_names_registry_and_image()
    {
        await using var registry = RespondingWith(call => FaultyRegistry.CutAsync(call, new byte[500], 50));
        Assert.StartsWith(
            $"registry {registry.Address} at http://{registry.Address}/ failed while sending manifest for {registry.Image}",
            await registry.RefusalAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_response_that_stalls_is_given_up()
    {
        var host = new RegistryClientSettings { IdleTimeout = TimeSpan.FromMilliseconds(1) };
        using var session = new RegistrySession(host.Own("127.0.0.1:1")[0], [], RegistryAuth.Anonymous, host);
        using var silent = new HttpResponseMessage { Content = new StreamContent(new System.IO.Pipelines.Pipe().Reader.AsStream()) };
        var refusal = await Assert.ThrowsAsync<ImageException>(() => session.BytesAsync(silent, "the token", default));
        Assert.EndsWith("sent nothing for 0.001 s during the token", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(400, "Content-Type", "text/plain", "quota used up", "quota used up (400")]
    [InlineData(400, "Content-Type", "application/json", """{"error_description":"token expired"}""", "token expired (400")]
    [InlineData(307, "Location", "ftp://127.0.0.1:1/x", "", "ftp:, which is not HTTP")]
    [InlineData(200, "Link", "</v2/some/noise/tags/list>; rel=\"next\"", "{}", "does not end within 1000 pages")]
    public async Task A_wrong_response_gives_its_reason(int status, string header, string value, string body, string expected)
    {
        await using var registry = RespondingWith(async call =>
        {
            (call.Response.StatusCode, call.Response.Headers[header]) = (status, value);
            await call.Response.OutputStream.WriteAsync(Encoding.UTF8.GetBytes(body));
            call.Response.Close();
        });
        using var store = await StoreFixture.StartAsync();
        var refusal = await Assert.ThrowsAsync<ImageException>(
            () => store.Store.Registries.PullAllAsync($"{registry.Address}/some/noise", RegistryAuth.Anonymous, store, default));
        Assert.Contains(expected, refusal.Message, StringComparison.Ordinal);
    }

    private static FaultyRegistry RespondingWith(Func<HttpListenerContext, Task> response) => new()
    {
        Fault = async (call, _) =>
        {
            await response(call);
            return true;
        },
    };
}
