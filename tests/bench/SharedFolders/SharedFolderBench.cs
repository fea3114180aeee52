using System.Globalization;
using Orchestrator.Tests.Bench.Cluster;
using Orchestrator.Tests.Bench.Volumes;
using static Orchestrator.Tests.Bench.SharedFolders.SharedFolderLab;

namespace Orchestrator.Tests.Bench.SharedFolders;

/// <summary>A shared folder from a node that is not its primary: calls beside sshfs, WordPress beside a local folder, and memory.</summary>
internal static class SharedFolderBench
{
    private const string Sshfs = "/run/sshfs";

    private const string Database = "image: mariadb:10.11, volumes: [db:/var/lib/mysql], environment: "
        + "{MARIADB_DATABASE: wordpress, MARIADB_USER: wp, MARIADB_PASSWORD: wp, MARIADB_ROOT_PASSWORD: root}";

    private const string WordPress = "image: wordpress:6, environment: {WORDPRESS_DB_HOST: db, WORDPRESS_DB_USER: wp, "
        + "WORDPRESS_DB_PASSWORD: wp, WORDPRESS_CONFIG_EXTRA: \"define('DISABLE_WP_CRON', true);\"}";

    /// <summary>The reads use the files of the writes before them. Milliseconds for a megabyte are seconds for a gigabyte.</summary>
    private static readonly (string Kind, string Title, string Unit)[] Calls =
    [
        ("write-small", "write a file of 20 kB", "ms"), ("read-again", "read an unchanged file of 20 kB again", "ms"),
        ("stat", "stat", "ms"), ("write-stream", "write a stream", "s/GB"), ("read-stream", "read a stream", "s/GB"),
    ];

    private static readonly (string Name, int Port, string Mounts)[] Sites =
    [
        ("local", 8081, "local:/var/www/html"),
        ("uploads", 8082, "code:/var/www/html, uploads:/var/www/html/wp-content/uploads"),
        ("html", 8083, "html:/var/www/html"),
    ];

    internal static async Task<int> RunAsync(string[] arguments)
    {
        var rounds = arguments.Length > 0 ? int.Parse(arguments[0], CultureInfo.InvariantCulture) : 5;
        var megabytes = arguments.Length > 1 ? int.Parse(arguments[1], CultureInfo.InvariantCulture) : 1000;
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(rounds);
        ArgumentOutOfRangeException.ThrowIfLessThan(megabytes, rounds);
        var archives = arguments.Length > 2
            ? [.. arguments[2..].Select(Path.GetFullPath)]
            : await ProgramImages.MakeAsync("wordpress:6", "mariadb:10.11");
        await using var lab = await BenchLab.UpAsync(3, managers: 1);
        var app = new SharedFolderLab(lab);

        await app.AddFolderAsync("uploads");
        await app.DeployAsync([Service("calls", Client, $"{Idle}, volumes: [uploads:/folder]")]);
        await MountSshfsAsync(lab);
        await CompareCallsAsync(app, rounds, megabytes / rounds);

        // The kernel would write the streams to the disk while WordPress is measured.
        await lab.RunAsync("exec", Client, "--", "rm", $"{MountPoint("uploads")}/stream", $"{Sshfs}/stream");
        await app.PrintMemoryAsync("one folder");

        await lab.RunAsync("load", ["--host", Client, .. archives]);
        await app.AddFolderAsync("html");
        await ComparePagesAsync(app, await StartSitesAsync(lab, app), rounds);
        await app.PrintMemoryAsync("two folders");
        return 0;
    }

    private static async Task MountSshfsAsync(BenchLab lab)
    {
        var server = await RsyncPeer.StartAsync(lab, Client, Primary);
        var folder = Directory.CreateDirectory(Path.Combine(lab.Data(Primary), "sshfs")).FullName;
        await lab.RunAsync("exec", Client, "--", "sh", "-ec", $"""
            mkdir {Sshfs}
            sshfs -o 'ssh_command={server.Ssh}' -o sftp_server=/usr/lib/openssh/sftp-server \
                -o dir_cache=no,attr_timeout=0,entry_timeout=0,direct_io {server.Login}:{folder} {Sshfs} >/dev/null
            """);
    }

    private static async Task CompareCallsAsync(SharedFolderLab app, int rounds, int megabytes)
    {
        string[] folders = [MountPoint("uploads"), Sshfs];
        foreach (var (kind, title, unit) in Calls)
        {
            string[] size = kind.EndsWith("-stream", StringComparison.Ordinal) ? [$"{megabytes}"] : [];
            var times = await AlternateAsync(folders, rounds, (folder, round) => app.TimeAsync([kind, folder, $"{round}", .. size]));
            BenchReport.Print(title, "shared folder", times[0], "sshfs", times[1], unit);
        }
    }

    /// <summary>Returns the addresses of <see cref="Sites"/>, which have one database.</summary>
    private static async Task<string[]> StartSitesAsync(BenchLab lab, SharedFolderLab app)
    {
        var sites = Sites.Select(site => Service(site.Name, Client, $"{WordPress}, ports: ['{site.Port}:80'], volumes: [{site.Mounts}]"));
        await app.DeployAsync([Service("db", Client, Database), .. sites], "db: {}", "local: {}", "code: {}");
        var address = await lab.AddressAsync(Client);
        string[] urls = [.. Sites.Select(site => $"http://{address}:{site.Port}/")];
        await lab.RunAsync("exec", Client, "--", "timeout", "600", "sh", "-ec", $$"""
            ask() { curl -fs --noproxy '*' -H Host:localhost "$@"; }
            for url in {{string.Join(' ', urls)}}; do until ask "$url"wp-admin/install.php >/dev/null; do sleep 0.5; done; done
            ask '{{urls[0]}}wp-admin/install.php?step=2' -d weblog_title=Blog -d user_name=owner -d admin_email=owner@shop.example \
                -d admin_password=a-long-password -d admin_password2=a-long-password | grep '<h1>Success!'
            sync -f {{lab.Data(Client)}}
            """);
        return urls;
    }

    private static async Task ComparePagesAsync(SharedFolderLab app, string[] urls, int rounds)
    {
        // PHP compiles the code at the first request.
        foreach (var url in urls)
            await app.TimeAsync("page", url);
        var rates = await AlternateAsync(urls, rounds, async (url, _) => 1000 / await app.TimeAsync("page", url));
        BenchReport.Print("WordPress's front page with shared uploads", "shared folder", rates[1], "local folder", rates[0], "/s");
        BenchReport.Print("WordPress's front page with all of html shared", "shared folder", rates[2], "local folder", rates[0], "/s");
    }

    /// <summary>Returns the figures of each subject. Each round begins with the next subject.</summary>
    private static async Task<List<double>[]> AlternateAsync(string[] subjects, int rounds, Func<string, int, Task<double>> measure)
    {
        var figures = Array.ConvertAll(subjects, _ => new List<double>());
        for (var round = 0; round < rounds; round++)
        {
            foreach (var index in Enumerable.Range(round, subjects.Length).Select(turn => turn % subjects.Length))
                figures[index].Add(await measure(subjects[index], round));
        }

        return figures;
    }
}
