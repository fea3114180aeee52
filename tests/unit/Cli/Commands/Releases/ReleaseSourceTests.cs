using System.CommandLine;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Cli.Commands;
using Orchestrator.Cli.Commands.Releases;

namespace Orchestrator.Tests.Unit.Cli.Commands.Releases;

public sealed class ReleaseSourceTests : IAsyncLifetime
{
    private const string Package = "orch_1.2.3~rc+1_amd64.deb";

    private readonly string folder = Directory.CreateTempSubdirectory("orch-test-").FullName;
    private readonly Dictionary<string, string> environment = new(StringComparer.Ordinal);
    private readonly List<string> requests = [];
    private readonly StringWriter warnings = new();
    private readonly FakeTimeProvider time = new();
    private WebApplication server = null!;
    private Func<HttpContext, Task>? packageResponse;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private string Url => server.Urls.Single();

    public async ValueTask InitializeAsync()
    {
        var programs = $"{Sum("program")}  {Package}\n";
        Write(Package, "package");
        Write("SHA256SUMS.programs", programs);
        Write("SHA256SUMS", $"{Sum("package")}  {Package}\n{Sum(programs)}  SHA256SUMS.programs\n");
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(k => k.Listen(IPAddress.Loopback, 0));
        server = builder.Build();
        server.Run(RespondAsync);
        await server.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await server.DisposeAsync();
        Directory.Delete(folder, recursive: true);
    }

    [Theory]
    [InlineData(".")]
    [InlineData("file://FOLDER")]
    [InlineData("URL/v1/")]
    [InlineData("URL/moved")]
    public async Task A_release_is_read_from_a_directory_or_a_url(string location)
    {
        using var release = await OpenAsync("--release", location.Replace("URL", Url).Replace("FOLDER", folder));
        Assert.Equal("1.2.3", release.Version);
        Assert.Equal(Sum("program"), release.Files.Single().ProgramDigest);
        Assert.Equal("package", File.ReadAllText(await release.FetchAsync(release.Files[0], Stop)));
        Assert.Empty(warnings.ToString());
    }

    [Fact]
    public async Task A_package_is_downloaded_once_and_deleted_at_the_end()
    {
        environment["ORCH_RELEASE"] = Url;
        var release = await OpenAsync();
        var paths = await Task.WhenAll(release.FetchAsync(release.Files[0], Stop), release.FetchAsync(release.Files[0], Stop));
        Assert.Single(requests, r => r.Contains(Package));
        release.Dispose();
        Assert.False(File.Exists(paths[0]));
    }

    [Fact]
    public async Task The_environments_proxy_is_used_and_plain_http_gets_a_warning()
    {
        environment["http_proxy"] = Url;
        using var release = await OpenAsync("--release", "http://releases.invalid/v1");
        Assert.Equal("releases.invalid /v1/SHA256SUMS ", requests[0]);
        Assert.Contains("from releases.invalid over plain HTTP", warnings.ToString());
    }

    [Fact]
    public async Task A_login_is_sent_but_never_shown()
    {
        using var release = await OpenAsync("--release", Url.Replace("://", "://ci:s%40cret@"));
        Assert.EndsWith("Basic " + Convert.ToBase64String("ci:s@cret"u8), requests[0]);
        Assert.Equal(Url, release.Origin);
    }

    [Theory]
    [InlineData(".", null, "is missing the file " + Package)]
    [InlineData(".", "other", "is damaged or was changed")]
    [InlineData("URL", null, "the server responded with 404 Not Found")]
    [InlineData("URL", "other", "is damaged or was changed")]
    [InlineData("URL", "<html>Sign in</html>", "is a web page")]
    public async Task A_missing_or_wrong_package_is_refused(string location, string? content, string problem)
    {
        File.Delete(Path.Combine(folder, Package));
        if (content is not null)
            Write(Package, content);
        Assert.Contains(problem, await RefusalAsync("--release", location.Replace("URL", Url)));
    }

    [Fact]
    public async Task A_changed_list_of_programs_is_refused()
    {
        Write("SHA256SUMS.programs", $"{Sum("other")}  {Package}\n");
        Assert.StartsWith($"SHA256SUMS.programs of {folder} is damaged", await RefusalAsync("--release", folder));
    }

    [Fact]
    public async Task A_download_that_ends_early_is_refused()
    {
        packageResponse = http =>
        {
            http.Response.ContentLength = 100;
            return http.Response.WriteAsync("pack");
        };
        Assert.Contains("cannot be downloaded", await RefusalAsync("--release", Url));
    }

    [Fact]
    public async Task A_silent_server_ends_the_download()
    {
        packageResponse = http =>
        {
            time.Advance(ReleaseSite.IdleTimeout);
            return Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, http.RequestAborted);
        };
        Assert.EndsWith("the server sent nothing for 60 s", await RefusalAsync("--release", Url));
    }

    [Theory]
    [InlineData("cannot be combined", "--release", ".", "--program", "orch")]
    [InlineData("--release is empty", "--release", "")]
    [InlineData("is not a directory", "--release", Package)]
    [InlineData("https:// URL", "--release", "ftp://localhost:1/orch")]
    [InlineData("is not a file", "--program", ".")]
    [InlineData("is not a Linux program", "--program", Package)]
    [InlineData("dotnet publish src/Client")]
    public async Task Wrong_flags_are_refused(string problem, params string[] words) => Assert.Contains(problem, await RefusalAsync(words));

    [Theory]
    [InlineData(62, "x86_64")]
    [InlineData(183, "aarch64")]
    public async Task The_cpu_architecture_is_that_of_the_named_program(byte machine, string expected)
    {
        File.WriteAllBytes(Path.Combine(folder, "orch"), [0x7f, .. "ELF"u8, .. new byte[14], machine, 0]);
        environment["ORCH_RELEASE"] = Url;
        using var release = await OpenAsync("--program", "orch");
        Assert.Equal(expected, release.Files.Single().Machine);
        Assert.Null(release.Version);
    }

    [Theory]
    [InlineData(0, "Native")]
    [InlineData(1000, "Portable")]
    public async Task A_program_with_files_after_its_sections_is_portable(int appended, string form)
    {
        var program = new byte[64 + (2 * 64) + appended];
        "\u007fELF"u8.CopyTo(program);
        (program[18], program[40], program[58], program[60]) = (62, 64, 64, 2);
        File.WriteAllBytes(Path.Combine(folder, "orch"), program);
        using var release = await OpenAsync("--program", "orch");
        Assert.Equal(form, release.Files.Single().Form.ToString());
    }

    private static string Sum(string content) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(content)));

    private void Write(string name, string content) => File.WriteAllText(Path.Combine(folder, name), content);

    private async Task RespondAsync(HttpContext http)
    {
        var path = http.Request.Path.Value!;
        var file = Path.Combine(folder, Path.GetFileName(path));
        lock (requests)
            requests.Add($"{http.Request.Host} {path} {http.Request.Headers.Authorization}");
        if (path.StartsWith("/moved/", StringComparison.Ordinal))
            http.Response.Redirect(path.Replace("/moved/", "/v1/"));
        else if (packageResponse is not null && path.EndsWith(Package, StringComparison.Ordinal))
            await packageResponse(http);
        else if (File.Exists(file))
            await http.Response.SendFileAsync(file);
        else
            http.Response.StatusCode = 404;
    }

    private async Task<string> RefusalAsync(params string[] words) => (await Assert.ThrowsAsync<CommandException>(async () =>
    {
        using var release = await OpenAsync(words);
        await release.FetchAsync(release.Files[0], Stop);
    })).Message;

    private async Task<ReleaseSource> OpenAsync(params string[] words)
    {
        var flags = new ReleaseFlags();
        var shell = new Shell
        {
            Out = new(TextWriter.Null), Error = new(warnings), OpenInput = () => Stream.Null, RawOut = Stream.Null, RawError = Stream.Null,
            Environment = environment, Folder = folder, Time = time,
        };
        using var call = new Invocation(new Command("setup").With(flags.Options).Parse(words), shell);
        return await flags.OpenAsync(call, Stop);
    }
}
