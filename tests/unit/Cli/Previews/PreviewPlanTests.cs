using System.Text;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Previews;
using Orchestrator.Shared.Routes;
using Orchestrator.Shared.Routes.Traefik;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Tests.Unit.Cli.Previews;

/// <summary>The preview is <c>pr-17</c>. Its checkout has no file but <c>token.txt</c>, and its shell no variable.</summary>
public sealed class PreviewPlanTests
{
    private const string Production = """
        name: shop
        x-orch:
          protected: true
          volumes: {copies: 1, backup: {to: "${REPOSITORY}", password: restic, env: token}}
        services:
          web:
            image: ghcr.io/acme/shop
            build: {context: ., tags: ["shop:stable"]}
            container_name: shop-web
            ports: ["8080:80"]
            environment: {APP_URL: "https://shop.example/", MAIL: info@shop.example}
            secrets: [token]
            networks: {back: {ipv4_address: 10.9.0.5}, proxy: {}}
            volumes: [./uploads:/uploads, "/etc/localtime:/etc/localtime", "/srv/fonts:/fonts:ro"]
            deploy: {resources: {reservations: {memory: 1G}, limits: {memory: 2G}}}
            x-orch:
              routes:
                - {host: shop.example, certificate: chain, cors: {origins: ["https://www.shop.example", "https://other.example"]}}
                - {host: www.shop.example, redirect: shop.example}
                - {host: "*", tls: false, redirect: "https://shop.example/"}
          worker:
            image: ghcr.io/acme/shop:latest
          db:
            image: postgres:17
            networks: [back]
            volumes: [data:/var/lib/postgresql/data]
        networks:
          back: {name: shop-back, ipam: {config: [{subnet: 10.9.0.0/24}]}}
          proxy: {external: true}
        volumes:
          data: {name: shop-db, x-orch: {copies: 2, failover: manual, backup: {to: /backups, password: restic}}}
        secrets:
          token: {name: shop-token, file: token.txt}
          restic: {environment: RESTIC_PASSWORD}
          chain: {file: chain.pem}
        """;

    [Fact]
    public void A_preview_has_nothing_of_production()
    {
        var spec = Convert(Production);
        Assert.Equal((TimeSpan.FromDays(7), null), (spec.ExpireAfter, spec.IsProtected));
        Assert.Equal(["pr-17_back", "pr-17_default", "pr-17_proxy"], spec.Networks.Select(network => network.Name));
        Assert.All(spec.Networks, network => Assert.Null(network.Ipam));
        Assert.Equal(["pr-17_token"], spec.Secrets.Select(secret => secret.Name));
        var (db, web) = (spec.Services[0], spec.Services[1]);
        Assert.Empty(web.EndpointSpec!.Ports);
        Assert.All(web.TaskTemplate.Networks, network => Assert.Empty(network.DriverOpts));
        Assert.DoesNotContain(ComposeRules.ContainerNameLabel, web.Labels.Keys);
        var resources = web.TaskTemplate.Resources!;
        Assert.Equal((0, 2L << 30), (resources.Reservations!.MemoryBytes, resources.Limits!.MemoryBytes));
        var data = Assert.Single(VolumeMounts.All(db.TaskTemplate));
        Assert.Equal("pr-17_data", data.Source);
        Assert.Equal([new("orch.data", "follow")], VolumeMounts.Settings(data));
    }

    [Fact]
    public void The_deploy_says_what_it_has_changed() => Assert.Equal(
        [
            "Preview pr-17 has the host name pr-17.shop.example for shop.example, pr-17.www.shop.example for www.shop.example",
            "Preview pr-17 uses its own resources instead of the given certificates, image ghcr.io/acme/shop, image shop:stable, "
            + "network shop-back, "
            + "network proxy, volume shop-db, secret shop-token",
            "Preview pr-17 has no backups, no standby copies and failover, no protection, no route for *, no published ports, "
            + "no CPU or memory reservations, no write access to /etc/localtime, no fixed subnets or addresses",
            "Preview pr-17 still has production's host name in the value of APP_URL",
            "Preview pr-17 may share these outside addresses with production: shop.example (APP_URL)",
        ],
        Read(Production).PreviewChanges);

    [Fact]
    public void Routes_and_the_references_between_them_get_the_previews_host_names()
    {
        var routes = Convert(Production).Services[1].Orch!.Routes;
        Assert.Equal(["pr-17.shop.example", "pr-17.www.shop.example"], routes.Select(route => route.Host));
        Assert.Equal((null, "pr-17.shop.example"), (routes[0].Certificate, routes[1].Redirect));
        Assert.Equal(["https://pr-17.www.shop.example", "https://other.example"], routes[0].Cors!.Origins);
    }

    [Fact]
    public void A_TCP_route_shares_productions_port_under_the_previews_host_name()
    {
        var route = Convert("services: {web: {image: web, x-orch: {routes: [{host: a.example, protocol: tcp, port: 1, published: 8883}]}}}")
            .Services[0].Orch!.Routes[0];
        Assert.Equal(("pr-17.a.example", 8883), (route.Host, route.Published));
    }

    [Fact]
    public void A_built_image_gets_the_previews_name_in_every_service_that_runs_it()
    {
        var services = Read(Production).Services;
        Assert.Equal(["pr-17_web:latest", "pr-17_web:latest", "postgres:17"], services.Select(service => service.Image));
        Assert.Equal((PullPolicy.Build, 0), (services[0].Pull, services[0].Build!.Tags.Count));
    }

    [Fact]
    public void A_written_folder_of_the_project_becomes_a_volume_even_if_a_node_has_it()
    {
        var file = Read(Production);
        Assert.Equal(["./uploads"], file.Paths.Values.Where(path => path.AsksForVolume).Select(path => path.Place));
        Assert.Equal([VolumeLabels.Data], file.VolumeDefaults.Keys);
    }

    [Fact]
    public void A_volume_for_each_slot_and_one_with_two_keys_keep_their_meaning()
    {
        var spec = Convert("""
            services: {db: {image: db, volumes: [a:/a, b:/b, c:/c]}}
            volumes: {a: {name: one}, b: {name: one}, c: {name: "db-{{.Task.Slot}}"}}
            """);
        var mounts = VolumeMounts.All(spec.Services[0].TaskTemplate);
        Assert.Equal(["pr-17_a", "pr-17_a", "pr-17_db-{{.Task.Slot}}"], mounts.Select(mount => mount.Source));
    }

    [Fact]
    public void Traefiks_labels_get_the_previews_hosts_and_names()
    {
        var web = Convert("""
            services:
              web:
                image: web
                labels:
                  traefik.enable: "true"
                  traefik.http.routers.web.rule: Host(`shop.example`) || Host(`www.shop.example`)
                  traefik.http.routers.web.tls: "true"
                  traefik.http.routers.web.service: app
                  traefik.http.routers.web.middlewares: apex@docker, shared
                  traefik.http.services.app.loadbalancer.server.port: "80"
                  traefik.http.middlewares.apex.redirectregex.regex: ^https://www\.shop\.example/(.*)
                  traefik.http.middlewares.apex.redirectregex.replacement: https://shop.example/$${1}
            """).Services[0];
        var labels = web.TaskTemplate.ContainerSpec!.Labels;
        Assert.Equal("pr-17-apex@docker,shared", labels["traefik.http.routers.pr-17-web.middlewares"]);
        TraefikSection shared = new("shared", [new("key", "compress", "true")]);
        var routes = RouteLabels.Effective(web, new() { TraefikLabels = true }, _ => [shared]).Routes;
        Assert.Equal(
            ["pr-17.shop.example 80 ", "pr-17.www.shop.example  pr-17.shop.example"],
            routes.Select(route => $"{route.Host} {route.Port} {route.Redirect}"));
    }

    [Theory]
    [InlineData("orch.routes: 'shop.example/api, *.shop.example', orch.routes.certificate: p", "pr-17.shop.example *.pr-17.shop.example")]
    [InlineData("orch.routes.a.host: SHOP.example., orch.routes.a.key: k, orch.routes.a.certificate: p", "pr-17.shop.example")]
    [InlineData("traefik.frontend.rule: 'Host:shop.example,eu.shop.example'", "pr-17.shop.example pr-17.eu.shop.example")]
    [InlineData(@"traefik.http.routers.a.rule: 'HostRegexp(`^[a-z]+\.shop\.example$$`)'", "*.pr-17.shop.example")]
    [InlineData("traefik.http.routers.a.rule: 'HostRegexp(`{name:[a-z]+}.shop.example`)'", "*.pr-17.shop.example")]
    public void Every_form_of_label_gets_the_previews_host_names(string labels, string hosts)
    {
        var web = Convert($"services: {{web: {{image: web, deploy: {{labels: {{{labels}}}}}}}}}").Services[0];
        Assert.Equal(hosts, string.Join(' ', PreviewRules.ListHosts(web)));
    }

    [Fact]
    public void All_that_cannot_be_the_previews_own_is_refused_at_once_with_its_line()
    {
        var problems = ComposeReader.Read(Inputs("""
            services:
              a:
                image: web
                network_mode: host
                secrets: [key]
                volumes:
                  - shared:/shared
                  - /srv/uploads:/uploads
                  - /var/run/docker.sock:/var/run/docker.sock:ro
                  - nfs:/nfs
              b:
                image: web
                labels:
                  traefik.http.routers.all.rule: PathPrefix(`/`)
            volumes:
              shared: {external: true}
              nfs: {driver_opts: {type: nfs, o: addr=10.0.0.1, device: ":/shop"}}
            secrets:
              key: {external: true}
            """)).Problems;
        string[] expected =
        [
            "4 node's network", "5 external secret key", "7 external volume shared", "8 path /srv/uploads", "9 production's containers",
            "10 driver_opts", "14 would take requests of production",
        ];
        Assert.Equal(expected.Length, problems.Count);
        foreach (var (problem, words) in problems.Zip(expected.Select(text => text.Split(' ', 2))))
        {
            Assert.StartsWith($"compose.yml:{words[0]}:", problem.Where, StringComparison.Ordinal);
            Assert.Contains(words[1], problem.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void A_secret_that_a_service_needs_is_still_demanded()
    {
        var problems = ComposeReader.Read(Inputs(Production.Replace("secrets: [token]", "secrets: [restic]", StringComparison.Ordinal)));
        Assert.Contains("RESTIC_PASSWORD is not set", Assert.Single(problems.Problems).Message, StringComparison.Ordinal);
    }

    /// <summary>The dashboard's editor shows such a file.</summary>
    [Fact]
    public void The_file_that_is_made_of_a_preview_gives_the_same_preview()
    {
        var spec = Convert("""
            services:
              web:
                image: web
                secrets: [token]
                volumes: [data:/data]
                labels: {traefik.http.middlewares.zip.compress: "true"}
                x-orch: {routes: [shop.example]}
            volumes: {data: {name: shop-db}}
            secrets: {token: {file: token.txt}}
            """);
        var again = Read(ComposeWriter.Write(RecoveredFile.Build(spec with { Secrets = [] }, "pr-17", name => name)));
        Assert.Empty(again.PreviewChanges);
        Assert.Equal(ModelJson.Digest(spec.Services[0]), ModelJson.Digest(StackConversion.Convert(again, "pr-17", false).Services[0]));
    }

    [Fact]
    public void A_preview_loses_every_priority_above_the_default_and_keeps_its_limits()
    {
        var services = Read("""
            services:
              greedy:
                image: web
                cpu_shares: 8192
                cpu_rt_runtime: 400ms
                oom_score_adj: -500
                oom_kill_disable: true
                ulimits: {rtprio: 99}
                blkio_config: {weight: 900}
                x-orch: {priority: high}
              modest:
                image: web
                x-orch: {priority: low}
                cpu_shares: 256
                oom_score_adj: 500
                ulimits: {nofile: 99}
                blkio_config: {weight: 900, device_read_bps: [{path: /dev/sda, rate: 1mb}]}
            """).Services;
        Assert.Equal([ServicePriority.Normal, ServicePriority.Low], services.Select(service => service.Priority));
        var (greedy, modest) = (services[0].Container, services[1].Container);
        Assert.Equal((null, 0, 0), (greedy.Orch, greedy.OomScoreAdj, greedy.Ulimits.Count));
        Assert.Equal((256, 500, 1), (modest.Orch!.CpuShares, modest.OomScoreAdj, modest.Ulimits.Count));
        Assert.Equal((0, 1), (modest.Orch.BlockIo!.Weight, modest.Orch.BlockIo.ReadBps.Count));
    }

    internal static ComposeInputs Inputs(string text) => new()
    {
        Files = [new("compose.yml", Encoding.UTF8.GetBytes(text), null)], Folder = "/app",
        ReadFile = path => path == "/app/token.txt" ? [1] : null, Deployed = new("pr-17", []), ExpireAfter = TimeSpan.FromDays(7),
    };

    internal static ComposeFile Read(string text)
    {
        var result = ComposeReader.Read(Inputs(text));
        return result.File ?? throw new InvalidDataException(string.Join("\n", result.Problems));
    }

    private static StackSpec Convert(string text) => StackConversion.Convert(Read(text), "pr-17", prune: false);
}
