namespace Orchestrator.Tests.Acceptance.Programs;

/// <summary>A stack with nothing but a database and its volume.</summary>
public sealed class DatabaseTests
{
    [Fact]
    public async Task PostgreSQL_keeps_its_rows_through_an_update_and_a_kill()
    {
        await using var lab = await LabCluster.UpAsync(1);
        await lab.LoadProgramsAsync("postgres");
        await lab.DeployAsync("host1", "shop", """
            services:
              db: {image: postgres, environment: [POSTGRES_PASSWORD=secret], restart: always, volumes: ["data:/var/lib/postgresql/data"]}
            volumes:
              data:
            """, "--resolve-image", "never");
        // The server that initializes the database does not listen on TCP.
        var (orch, sql) = (lab.Orch(), lab.Orch().With("exec shop_db env PGPASSWORD=secret psql -XAt -h 127.0.0.1 -U postgres -c"));
        await sql.EventuallyAsync("'create table orders as select 1 as id'");

        await orch.RunAsync("service update --force --quiet --no-resolve-image shop_db");
        await sql.EventuallyAsync("'insert into orders values (2)'");
        await orch.RunAsync($"kill {await orch.RunAsync("ps --quiet")}");

        await sql.EventuallyAsync("'select id from orders order by id'", "^1\n2$");
    }
}
