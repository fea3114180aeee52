namespace Orchestrator.Tests.Acceptance.Manual;

/// <summary>
/// Gives a lab the guide's names and addresses. apt, ssh, ufw, cron and restic are the real programs, on hosts that have their own
/// /etc, /usr and /var. The switch is the workstation, and also Debian's mirror, the storage and every other machine.
/// </summary>
/// <remarks>
/// Unlike a reader's: <c>./orch</c> compiles nothing, and <c>./test</c> does nothing. The lab starts the daemons, and
/// <c>systemctl</c> is a stand-in. The hosts already have images of the pages' names, with Debian's versions of the programs. Let's Encrypt
/// is Pebble: the word <c>letsencrypt</c> is the only text of a command that is replaced.
/// </remarks>
internal sealed class ReaderLab(LabCluster lab, ScratchFolder work)
{
    internal const string Subnet = "10.0.0.0/24";

    internal static readonly string Scripts = Checkout.At("tests/acceptance/Manual/Scripts");

    private readonly LabAuthority authority = new(lab, work);

    internal CommandRunner Workstation => Login("switch");

    /// <summary>With the variables of a new login, so that no proxy or client setting of this machine applies.</summary>
    internal CommandRunner Login(string host) => lab.Inside(host).With(
        $"env -i -C {work.Path} HOME=/var/root PATH={work.At("program")}:/usr/sbin:/usr/bin "
        + $"EXAMPLES={Checkout.At("examples")} DOTNET_ROOT={Environment.GetEnvironmentVariable("DOTNET_ROOT")}");

    internal async Task PrepareAsync(params string[] images)
    {
        await MakeFilesAsync();
        await lab.LoadProgramsAsync(images);
        await authority.StartAsync("DNS:acme.example,DNS:monitor.example", "203.0.113.11");
        foreach (var host in lab.Hosts.Append("switch"))
        {
            await Login(host).RunAsync($"{Scripts}/make-server {work.Path} {host}");
            await Login(host).RunAsync($"sh -c 'cat {authority.ServerCertificate} {authority.Root} >>/etc/ssl/certs/ca-certificates.crt'");
        }
        await Workstation.SpawnAsync($"python3 {Scripts}/monitor.py {work.Path}");
    }

    /// <summary>Makes a release with the Debian package, and returns the variable that names it.</summary>
    internal async Task<string> MakeReleaseAsync()
    {
        await CommandRunner.Machine.WithInput($"""
            mkdir {work.At("release")} && cd {work.At("release")}
            ORCH_PACKAGE_FOLDER=. ORCH_PACKAGE_FAST=1 ORCH_PACKAGE_FORMATS=deb '{Checkout.At("scripts/package")}' '{lab.Program}'
            sha256sum *.deb >SHA256SUMS
            """).RunAsync("bash -e");
        return $"ORCH_RELEASE={work.At("release")}";
    }

    /// <summary>Runs a page's commands in a directory of the workstation, and returns what they print.</summary>
    internal Task<string> FollowAsync(string page, string directory, string variable) =>
        PageScript.FollowAsync(Workstation.With($"env -C {directory} {variable}"), page, work, UseLabAuthority);

    /// <summary>Runs the commands of a page's text in a directory of the workstation. They may fail.</summary>
    internal Task<ShellResult> TryAsync(string text, string directory, string variable) =>
        PageScript.TryAsync(Workstation.With($"env -C {directory} {variable}"), text, work, UseLabAuthority);

    /// <summary>Follows the guide's first page, and then these pages in the folder that it has made.</summary>
    internal async Task FollowGuideAsync(string variable, params string[] pages)
    {
        await FollowAsync("docs/guide/quick-start.md", "/var/root", variable);
        foreach (var page in pages)
            await FollowAsync($"docs/guide/{page}.md", "/var/root/shop", variable);
    }

    private string UseLabAuthority(string script) => script.Replace(
        "--acme-directory letsencrypt", $"--acme-directory https://acme.example:14000/dir --acme-ca {authority.ServerCertificate}",
        StringComparison.Ordinal);

    /// <summary>The reader's clone and key, and a mirror with the packages of the guide that this machine lacks.</summary>
    private Task<string> MakeFilesAsync() => CommandRunner.Machine.WithInput($$"""
        cd {{work.Path}}
        chmod 755 .
        mkdir -p clone mirror/partial
        ln -s '{{Path.GetDirectoryName(lab.Program)}}' program
        ln -s ../program/orch clone/orch
        ln -s /bin/true clone/test
        ssh-keygen -q -t ed25519 -N '' -f id_ed25519
        cd mirror
        apt-get install -qqy --download-only --no-install-recommends -o "Dir::Cache::archives=$PWD" -o Debug::NoLocking=1 \
            -o APT::Sandbox::User=root ufw cron </dev/null
        dpkg-scanpackages . >Packages
        """).RunAsync("bash -e");
}
