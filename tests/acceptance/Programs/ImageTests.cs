namespace Orchestrator.Tests.Acceptance.Programs;

/// <summary>The images of <c>scripts/test/images/make</c> serve, and a second container finds the data of the first.</summary>
public sealed class ImageTests(ImageTests.AllPrograms programs) : IClassFixture<ImageTests.AllPrograms>
{
    private readonly LabCluster lab = programs.Lab;

    private CommandRunner Curl => lab.Inside("switch").With("curl --noproxy *");

    [Fact]
    public async Task PostgreSQL_is_initialized_once_checks_passwords_and_keeps_its_rows()
    {
        const string Query = "psql -XAt -h postgres -U shop orders -c";
        var psql = In("postgres").With($"env \"PGPASSWORD=it's secret\" {Query}");
        await psql.EventuallyAsync("\"insert into notes values ('written')\"");
        await In("postgres").RefusedAsync($"env PGPASSWORD=wrong {Query} 'select 1'", "password authentication failed");

        await ReplaceAsync("postgres");

        await psql.EventuallyAsync("'select note from notes order by note'", "^initialized\nwritten$");
        await AssertUserAsync("postgres", "postgres");
    }

    [Fact]
    public async Task MariaDB_is_initialized_once_checks_passwords_and_keeps_its_rows()
    {
        var client = In("mariadb").With("mariadb -N -h mariadb wordpress");
        await client.EventuallyAsync("-u wp \"-pit's secret\" -e \"insert into notes values ('written')\"");
        await client.RefusedAsync("-u root -e 'select 1'", "Access denied");

        await ReplaceAsync("mariadb");

        await client.EventuallyAsync("-u root -proot -e 'select note from notes order by note'", "^initialized\nwritten$");
        await AssertUserAsync("mariadb", "mysql");
    }

    [Fact]
    public async Task Redis_answers_by_the_network_and_saves_its_keys_when_it_stops()
    {
        var client = In("redis").With("redis-cli -h redis");
        await client.EventuallyAsync("set note written", "^OK$");

        await ReplaceAsync("redis");

        await client.EventuallyAsync("get note", "^written$");
        await AssertUserAsync("redis", "redis");
    }

    [Fact]
    public async Task Nginx_fills_its_templates_and_serves_the_files_of_its_volume()
    {
        await In("nginx").RunAsync("sh -c 'echo written >/usr/share/nginx/html/note'");

        await ReplaceAsync("nginx");

        await Curl.EventuallyAsync($"-fsS {Url(8081)}/note", "^written$");
        await In("nginx").ShowsAsync("curl -fsS localhost/greeting", "^hello /greeting$");
    }

    [Fact]
    public async Task WordPress_fills_its_empty_folder_and_keeps_a_login_a_post_and_an_upload()
    {
        using var folder = new ScratchFolder();
        var (site, picture) = (new WordPressSite(Curl, Url(8080), folder), Checkout.At("docs/images/dashboard.png"));
        await site.InstallAsync();
        var (post, upload) = (await site.PublishAsync("written"), await site.UploadAsync(picture));

        await ReplaceAsync("wordpress");

        await site.ShowsAsync(post, "written");
        await site.ServesAsync(upload, picture);
        await site.ShowsAsync(await site.PublishAsync("again"), "again");
        await In("wordpress").ShowsAsync("find wp-content/uploads -name dashboard-150x150.png -printf %u", "^www-data$");
    }

    [Fact]
    public async Task Python_runs_a_script_that_queries_PostgreSQL_and_serves_its_result()
    {
        await In("python").ShowsAsync("pip install --no-index psycopg2-binary", "Requirement already satisfied");
        await lab.Orch().WithInput("""
            import pathlib, psycopg2
            password = pathlib.Path("/run/secrets/password").read_text().strip()
            cursor = psycopg2.connect(host="postgres", dbname="orders", user="shop", password=password).cursor()
            cursor.execute("select min(note) from notes")
            pathlib.Path("/data/note").write_text(cursor.fetchone()[0])
            """).EventuallyAsync("exec -i real_python python");

        await ReplaceAsync("python");

        await Curl.EventuallyAsync($"-fsS {Url(8082)}/note", "^initialized$");
    }

    private CommandRunner In(string service) => lab.Orch().With($"exec real_{service}");

    private string Url(int port) => $"http://{lab.Endpoint("host1", port)}";

    private Task AssertUserAsync(string service, string user) => In(service).ShowsAsync("stat -c %U /proc/1", $"^{user}$");

    /// <summary>The old container must end by its image's stop signal. One that is killed after the grace period exits with 137.</summary>
    private async Task ReplaceAsync(string service)
    {
        var orch = lab.Orch();
        var old = await orch.RunAsync($"ps -q --filter name=real_{service}");
        await orch.RunAsync($"service update --force --quiet --no-resolve-image real_{service}");
        await orch.ShowsAsync($"inspect -f '{{{{.State.Status}}}} {{{{.State.ExitCode}}}}' {old}", "^exited (0|143)$");
    }

    public sealed class AllPrograms() : SharedLab(1)
    {
        public override async ValueTask InitializeAsync()
        {
            await base.InitializeAsync();
            await Lab.LoadProgramsAsync("postgres", "mariadb", "redis", "nginx", "wordpress", "python");
            await Lab.Orch().DeployFileAsync("tests/acceptance/Programs/Project/compose.yml", "--resolve-image never real");
        }
    }
}
