using System.Text.Json;

namespace Orchestrator.Tests.Acceptance.Library;

/// <summary>WordPress as its owner uses it: through its installer, its login form, and the API of its editor.</summary>
/// <param name="Browser">Runs curl where <paramref name="Url"/> leads to the site.</param>
/// <param name="Url">Without a slash at its end.</param>
/// <param name="Folder">Keeps the cookies and the downloads.</param>
internal sealed record WordPressSite(CommandRunner Browser, string Url, ScratchFolder Folder)
{
    private const string Password = "a-long-password";

    private CommandRunner Curl =>
        Browser.With($"-sS --fail-with-body --max-time 120 --cookie {Folder.At("cookies")} --cookie-jar {Folder.At("cookies")}");

    /// <summary>Waits for the installer, fills in its form, and logs in.</summary>
    internal async Task InstallAsync()
    {
        await Curl.EventuallyAsync($"--location {Url}/", "<title>WordPress &rsaquo; Installation");
        await Curl.ShowsAsync(
            $"{Url}/wp-admin/install.php?step=2 -d weblog_title=Blog -d user_name=owner -d admin_email=owner@shop.example "
            + $"-d admin_password={Password} -d admin_password2={Password}",
            "<h1>Success!");
        await Curl.ShowsAsync($"{Url}/wp-login.php -d log=owner -d pwd={Password} -w %{{redirect_url}}", $"^{Url}/wp-admin/$");
    }

    /// <summary>Returns the address of the new post.</summary>
    internal Task<string> PublishAsync(string text) =>
        CreateAsync("posts", $"-d status=publish -d title=News --data-urlencode 'content={text}'", "link");

    /// <summary>Returns the address of the file in the media library.</summary>
    internal Task<string> UploadAsync(string file) => CreateAsync("media", $"-F 'file=@{file}'", "source_url");

    /// <summary>Waits until the post's page has the text.</summary>
    internal Task ShowsAsync(string post, string text) => Curl.EventuallyAsync(post, $"<p>{text}</p>");

    /// <summary>Waits until the upload is served, and compares it with the file.</summary>
    internal async Task ServesAsync(string upload, string file)
    {
        await Curl.EventuallyAsync($"{upload} --output {Folder.At("download")}");
        Assert.Equal(await File.ReadAllBytesAsync(file), await File.ReadAllBytesAsync(Folder.At("download")));
    }

    /// <summary>Needs the login of <see cref="InstallAsync"/>.</summary>
    private async Task<string> CreateAsync(string kind, string form, string field)
    {
        var nonce = await Curl.RunAsync($"{Url}/wp-admin/admin-ajax.php?action=rest-nonce");
        using var created = JsonDocument.Parse(await Curl.RunAsync($"{Url}/?rest_route=/wp/v2/{kind} -H X-WP-Nonce:{nonce} {form}"));
        var address = created.RootElement.GetProperty(field).ToString();
        Assert.StartsWith($"{Url}/", address, StringComparison.Ordinal);
        return address;
    }
}
